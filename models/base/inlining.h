/* Defines macros that force or forbid inlining on the hot paths of the simulator. The program is too large for the
 * compiler to find these paths: it spends its budget for inlining elsewhere. */
#ifndef CRASHQ_BASE_INLINING_H
#define CRASHQ_BASE_INLINING_H

/* The function contains a copy of all that it calls, down to those marked with either hint. */
#define FLATTENED __attribute__((flatten, noinline))
/* A large or rare function below a flattened one. */
#define NOT_INLINED __attribute__((noinline))
/* A function that shrinks for constant arguments, also in other files. */
#define INLINED __attribute__((always_inline)) inline

#endif

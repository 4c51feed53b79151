/* The Makefile includes this file first in each test of a suite (suite.c). With -Dmain=..., gcc would refuse the
 * precompiled header. */
#define main TEST_MAIN

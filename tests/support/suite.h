/* The Makefile includes this file first in each test of a suite (suite.c). With -Dmain=..., gcc would refuse the
 * precompiled header. suite.c calls every test through the same pointer type, so main(void) gets two parameters. */
#define SUITE_FIRST(first, ...) first
#define main(first, ...) TEST_MAIN SUITE_FIRST(__VA_OPT__((first, __VA_ARGS__), )(int, char **))

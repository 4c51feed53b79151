/* Tests, benchmarks and fuzz targets load scenarios with the tables of the program. */
#include "commands/cli/tables.h"

__attribute__((constructor)) static void before_main(void)
{
    tables_install();
}

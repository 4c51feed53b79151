/* Tests, benchmarks and fuzz targets load scenarios with the tables of the program. */
#include "analysis/engine/engine.h"

__attribute__((constructor)) static void before_main(void)
{
    engine_init();
}

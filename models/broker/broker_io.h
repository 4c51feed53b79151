/* Models that were written for crashq 0.1.0 include this path. New ones include models/contract/contract.h. */
#include "models/broker/broker.h"

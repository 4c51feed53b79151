/* Keeps an old include path working for broker models that were written for crashq 0.1.0. New models include
 * models/contract/contract.h. */
#include "models/broker/broker.h"

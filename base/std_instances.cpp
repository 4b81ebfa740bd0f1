// Defines the template instances that the header declares for all other units.
#define WEIR_INSTANCE template
#include "base/std_instances.hpp"

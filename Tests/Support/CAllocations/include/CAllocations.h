#pragma once
#include <stdint.h>

/// How many allocations the calling thread has made for objects, arrays and strings.
uint64_t holdfast_allocation_count(void);

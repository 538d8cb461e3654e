#include "CAllocations.h"

#include <errno.h>
#include <stddef.h>

// A program's own functions replace glibc's in all its libraries. Counting by thread keeps out the
// tests that run meanwhile.
extern void *__libc_malloc(size_t size);
extern void *__libc_memalign(size_t alignment, size_t size);
static _Thread_local uint64_t count;

void *malloc(size_t size) {
    count += 1;
    return __libc_malloc(size);
}

// Swift allocates with this function if a value contains a `UInt128`.
int posix_memalign(void **result, size_t alignment, size_t size) {
    count += 1;
    void *memory = __libc_memalign(alignment, size);
    if (memory == NULL) return ENOMEM;
    *result = memory;
    return 0;
}

uint64_t holdfast_allocation_count(void) { return count; }

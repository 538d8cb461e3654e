import CLinux
import Glibc

/// The environment variable that glibc reads its settings from.
let tunables = "GLIBC_TUNABLES"

/// Makes malloc keep more freed memory in each thread's cache. One iteration of a node frees the
/// memory of hundreds of requests. By default, the cache holds seven blocks of each size, and
/// malloc has to search for all others.
///
/// Glibc reads the setting only when a program starts (mallopt(3) has no such parameter), so the
/// program restarts itself once. Existing settings in the environment are kept. Returns if there is
/// nothing to do, or if the restart fails, which only costs speed. A program with more privileges
/// than its caller is left alone, because it would lose the setting at each start.
package func enlargeMallocCache(_ arguments: [String]) {
    guard getenv(tunables) == nil, setenv(tunables, "glibc.malloc.tcache_count=512", 1) == 0,
        secure_getenv(tunables) != nil
    else { return }
    _ = restartProcess(arguments)
    unsetenv(tunables)
}

/// Returns all free pages to the kernel. By itself, malloc keeps those that lie below any
/// allocation. Other threads' allocations may block for a few milliseconds, so call this only after
/// a large piece of work.
package func trimMalloc() { _ = malloc_trim(0) }

#include "CSHA256.h"

#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>

bool holdfast_has_sha256_instructions(void) {
    unsigned a, b, c, d;
    return __get_cpuid(1, &a, &b, &c, &d) && (c & bit_SSSE3) &&
           __get_cpuid_count(7, 0, &a, &b, &c, &d) && (b & bit_SHA);
}

// The instructions want the words A, B, E, F in one register and C, D, G, H in another, highest
// first (Intel's Software Developer's Manual, volume 2, SHA256RNDS2).
__attribute__((target("sha,ssse3")))
void holdfast_sha256_compress(void *state, const void *block, const uint32_t *round_constants) {
    enum { reversed = 0x1B, upper_half = 0x0E };
    const __m128i big_endian = _mm_setr_epi8(3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12);
    __m128i_u *halves = state;
    __m128i abef = _mm_shuffle_epi32(_mm_unpacklo_epi64(halves[0], halves[1]), reversed);
    __m128i cdgh = _mm_shuffle_epi32(_mm_unpackhi_epi64(halves[0], halves[1]), reversed);
    __m128i words[16];
#pragma unroll
    for (int i = 0; i < 16; i++) {
        if (i < 4) {
            words[i] = _mm_shuffle_epi8(((const __m128i_u *)block)[i], big_endian);
        } else {
            __m128i sum = _mm_add_epi32(_mm_sha256msg1_epu32(words[i - 4], words[i - 3]),
                                        _mm_alignr_epi8(words[i - 1], words[i - 2], 4));
            words[i] = _mm_sha256msg2_epu32(sum, words[i - 1]);
        }
        __m128i input = _mm_add_epi32(words[i], ((const __m128i_u *)round_constants)[i]);
        cdgh = _mm_sha256rnds2_epu32(cdgh, abef, input);
        abef = _mm_sha256rnds2_epu32(abef, cdgh, _mm_shuffle_epi32(input, upper_half));
    }
    abef = _mm_shuffle_epi32(abef, reversed);
    cdgh = _mm_shuffle_epi32(cdgh, reversed);
    halves[0] = _mm_add_epi32(halves[0], _mm_unpacklo_epi64(abef, cdgh));
    halves[1] = _mm_add_epi32(halves[1], _mm_unpackhi_epi64(abef, cdgh));
}

#else

bool holdfast_has_sha256_instructions(void) { return false; }

void holdfast_sha256_compress(void *state, const void *block, const uint32_t *round_constants) {
    __builtin_trap();
}

#endif

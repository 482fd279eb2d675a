#include "textflag.h"

// MARK adds the bits for 16 bytes to AX.
#define MARK(offset) \
	MOVOU    offset(SI), X2 \
	MOVO     X2, X3         \
	PCMPEQB  X0, X2         \
	PCMPEQB  X1, X3         \
	POR      X3, X2         \
	PMOVMSKB X2, BX         \
	SHLQ     $offset, BX    \
	ORQ      BX, AX

// func separators64(text *[64]byte, delim byte) uint64
TEXT ·separators64(SB), NOSPLIT, $0-24
	MOVQ    text+0(FP), SI
	MOVBLZX delim+8(FP), AX
	IMUL3L  $0x01010101, AX, AX
	MOVQ    AX, X0
	PSHUFL  $0, X0, X0
	MOVL    $0x0a0a0a0a, AX
	MOVQ    AX, X1
	PSHUFL  $0, X1, X1
	XORL    AX, AX
	MARK(0)
	MARK(16)
	MARK(32)
	MARK(48)
	MOVQ    AX, ret+16(FP)
	RET

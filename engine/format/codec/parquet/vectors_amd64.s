#include "textflag.h"

// SPREAD sets the eight lanes of y, whose lower half is x, to a value.
#define SPREAD(value, x, y) \
	MOVQ         value, AX \
	VMOVQ        AX, x     \
	VPBROADCASTD x, y

// func packVectors(dst []byte, values []uint32, groups int, width uint)
TEXT ·packVectors(SB), NOSPLIT, $0-64
	MOVQ  dst_base+0(FP), DI
	MOVQ  values_base+24(FP), SI
	MOVQ  groups+48(FP), BX
	MOVQ  width+56(FP), CX
	VMOVQ CX, X4
	VPADDQ X4, X4, X5 // 2 * width
	VPADDQ X5, X5, X6 // 4 * width
	MOVQ  $64, AX
	VMOVQ AX, X7
	VPSUBQ X6, X7, X7 // 64 - 4 * width
	VPXOR Y3, Y3, Y3
	JMP   next

group:
	// Join neighbors: eight values to four, two and one.
	VMOVDQU      (SI), Y0
	VPSRLQ       $32, Y0, Y1
	VPBLENDD     $0xaa, Y3, Y0, Y0
	VPSLLQ       X4, Y1, Y1
	VPOR         Y1, Y0, Y0
	VPSRLDQ      $8, Y0, Y1
	VPSLLQ       X5, Y1, Y1
	VPOR         Y1, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPSRLQ       X7, X1, X2
	VPSLLQ       X6, X1, X1
	VPOR         X1, X0, X0
	VMOVQ        X0, (DI)
	VMOVQ        X2, 8(DI)
	ADDQ         $32, SI
	ADDQ         CX, DI

next:
	DECQ BX
	JGE  group
	VZEROUPPER
	RET

// func unpackVectors(out []uint32, data []byte, groups int, bit, width uint)
TEXT ·unpackVectors(SB), NOSPLIT, $0-72
	MOVQ out_base+0(FP), DI
	MOVQ data_base+24(FP), SI
	MOVQ groups+48(FP), BX
	MOVQ bit+56(FP), DX
	MOVQ width+64(FP), CX

	// Y1: the first bit of each value.
	MOVQ      $0x0706050403020100, AX
	VMOVQ     AX, X1
	VPMOVZXBD X1, Y1
	SPREAD(CX, X4, Y4)
	VPMULLW   Y4, Y1, Y1
	SPREAD(DX, X0, Y0)
	VPADDD    Y0, Y1, Y1

	// Y2: the four bytes from there on. Y1: the bit in the first of them. Y3: the bits above the width.
	VPSRLD   $3, Y1, Y2
	SPREAD($0x01010101, X0, Y0)
	VPMULLD  Y0, Y2, Y2
	SPREAD($0x03020100, X0, Y0)
	VPADDD   Y0, Y2, Y2
	SPREAD($7, X0, Y0)
	VPAND    Y0, Y1, Y1
	VPCMPEQD Y3, Y3, Y3
	VPSLLVD  Y4, Y3, Y3
	JMP      next

group:
	VBROADCASTI128 (SI), Y0
	VPSHUFB        Y2, Y0, Y0
	VPSRLVD        Y1, Y0, Y0
	VPANDN         Y0, Y3, Y0
	VMOVDQU        Y0, (DI)
	ADDQ           CX, SI
	ADDQ           $32, DI

next:
	DECQ BX
	JGE  group
	VZEROUPPER
	RET

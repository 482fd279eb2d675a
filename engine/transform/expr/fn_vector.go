package expr

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"strings"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/float16"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var vectorFunctions = []builtin{
	{name: "VECTOR_DIMS", params: "v:vector", doc: "Number of dimensions of a vector.", make: func(k *call) (*node, error) {
		return k.vectors(record.Int, func(r *row, v [][]float64) error {
			r.setInt(int64(len(v[0])))
			return nil
		})
	}},
	{name: "VECTOR_NORM", params: "v:vector", doc: "Length of a vector (Euclidean norm).", make: measure(func(x, _ []float64) float64 { return math.Sqrt(dot(x, x)) })},
	{name: "INNER_PRODUCT", params: "a:vector b:vector", doc: "Inner product of two vectors.", make: measure(dot)},
	{name: "COSINE_DISTANCE", params: "a:vector b:vector", doc: "1 minus the cosine of the angle between two vectors.", make: measure(func(x, y []float64) float64 {
		return 1 - dot(x, y)/math.Sqrt(dot(x, x)*dot(y, y))
	})},
	{name: "L1_DISTANCE", params: "a:vector b:vector", doc: "Manhattan distance of two vectors.", make: measure(func(x, y []float64) (sum float64) {
		for i := range x {
			sum += math.Abs(x[i] - y[i])
		}
		return sum
	})},
	{name: "L2_DISTANCE", params: "a:vector b:vector", doc: "Euclidean distance of two vectors.", make: measure(func(x, y []float64) (sum float64) {
		for i := range x {
			sum += (x[i] - y[i]) * (x[i] - y[i])
		}
		return math.Sqrt(sum)
	})},
	{name: "VECTOR_NORMALIZE", params: "v:vector", doc: "The vector with the same direction and length 1.", make: func(k *call) (*node, error) {
		return k.newVectors(func(dst, v []float64) ([]float64, error) {
			norm := math.Sqrt(dot(v, v))
			if norm == 0 {
				norm = 1
			}
			for _, x := range v {
				dst = append(dst, x/norm)
			}
			return dst, nil
		})
	}},
	{name: "VECTOR_REDUCE", params: "v:vector n:int method:text", doc: "The vector with n dimensions. Method: TRUNCATE keeps the first ones; RANDOM_PROJECTION and SPARSE_RANDOM_PROJECTION " +
		"keep distances roughly, and project equally in every job.", make: vectorReduce},
}

func dot(x, y []float64) (sum float64) {
	for i := range x {
		sum += x[i] * y[i]
	}
	return sum
}

// measure makes a function of one or two vectors with a DOUBLE result.
func measure(fn func(x, y []float64) float64) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.vectors(record.Double, func(r *row, v [][]float64) error {
			x, y := v[0], v[len(v)-1]
			if len(x) != len(y) {
				return advice.Errorf("%s: the vectors have %d and %d dimensions", advice.Plain(k.name), len(x), len(y))
			}
			r.setFloat(fn(x, y))
			return nil
		})
	}
}

// vectors returns a node that is computed row by row from vectors. It is null where one of them is null.
func (k *call) vectors(t record.Kind, set func(r *row, v [][]float64) error) (*node, error) {
	return k.c.node(k.e, record.Of(t), k.args, func(f *frame, out *vec) {
		vecs := make([]*vec, len(k.args))
		readers := make([]vectorReader, len(k.args))
		values := make([][]float64, len(k.args))
		for i, a := range k.args {
			vecs[i] = a.run(f)
			readers[i].in = vecs[i]
			if err := readers[i].open(); err != nil {
				f.fatal = err
			}
		}
		runVecs(f, out, vecs, true, func(r *row) (err error) {
			for i := range readers {
				if values[i], err = readers[i].at(r.i); err != nil {
					return err
				}
			}
			return set(r, values)
		})
	}), nil
}

// newVectors returns a node whose value is a FLOAT_VECTOR. change appends the new vector to dst.
func (k *call) newVectors(change func(dst, v []float64) ([]float64, error)) (*node, error) {
	arg, slot := k.args[0], k.c.slot()
	return k.c.node(k.e, record.Of(record.FloatVector), k.args[:1], func(f *frame, out *vec) {
		in := vectorReader{in: arg.run(f)}
		if err := in.open(); err != nil {
			f.fatal = err
		}
		out.strictNulls(f.n, in.in)
		items := &f.slots[slot]
		items.reset(record.Of(record.Float), 0)
		offsets := make([]int32, f.n+1)
		for i := range f.n {
			if f.fatal == nil && !out.isNull(i) && f.wanted(i) {
				v, err := in.at(i)
				if err == nil {
					items.f, err = change(items.f, v)
				}
				if err != nil {
					f.fail(i, err)
					out.setNull(i, f.n)
				}
			}
			offsets[i+1] = int32(len(items.f))
		}
		f.setList(out, items, offsets)
	}), nil
}

// vectorReader reads vectors of any kind and arrays of numbers.
type vectorReader struct {
	in    *vec
	items vec // elements of a list
	out   []float64
}

func (v *vectorReader) open() error {
	lists, ok := v.in.arr.(*array.List)
	if !ok {
		return nil
	}
	t := record.Of(record.Float)
	if v.in.typ.Kind == record.Array {
		t = *v.in.typ.Elem
	}
	return v.items.load(lists.ListValues(), t)
}

// at returns the vector of row i, which is not null. It is valid until the next call.
func (v *vectorReader) at(i int) ([]float64, error) {
	v.out = v.out[:0]
	switch a := v.in.arr.(type) {
	case *array.List:
		from, to := a.ValueOffsets(i)
		for j := int(from); j < int(to); j++ {
			if v.items.isNull(j) {
				return nil, advice.Errorf("an element of the vector is null")
			}
			switch familyOf(v.items.typ.Kind) {
			case famInt:
				v.out = append(v.out, float64(v.items.i[j]))
			case famDecimal:
				v.out = append(v.out, toFloat(v.items.d[j], v.items.typ.Scale))
			default:
				v.out = append(v.out, v.items.f[j])
			}
		}
	case *array.Binary:
		for b := a.Value(i); len(b) >= 2; b = b[2:] {
			bits := binary.LittleEndian.Uint16(b)
			if v.in.typ.Kind == record.BFloat16Vector {
				v.out = append(v.out, float64(math.Float32frombits(uint32(bits)<<16)))
			} else {
				v.out = append(v.out, float64(float16.FromBits(bits).Float32()))
			}
		}
	}
	return v.out, nil
}

// maxProjection limits the numbers in the matrix of a projection.
const maxProjection = 1 << 24

// projection is a matrix with a row for each new dimension.
type projection struct {
	from   int
	matrix []float32
}

func vectorReduce(k *call) (*node, error) {
	method, ok := k.literal(2)
	method = strings.ToUpper(method)
	if !ok || (method != "TRUNCATE" && method != "RANDOM_PROJECTION" && method != "SPARSE_RANDOM_PROJECTION") {
		return nil, k.fail(2, "the method is 'TRUNCATE', 'RANDOM_PROJECTION' or 'SPARSE_RANDOM_PROJECTION'")
	}
	n, ok := writtenInt(k.exprs[1])
	if !ok || n < 1 {
		return nil, k.fail(1, "the number of dimensions must be a positive integer literal")
	}
	var last atomic.Pointer[projection] // nearly all vectors of a column have the same dimensions
	return k.newVectors(func(dst, v []float64) ([]float64, error) {
		if len(v) < n {
			return dst, advice.Errorf("VECTOR_REDUCE: the vector has only %d dimensions, not %d", len(v), advice.Value(n))
		}
		if method == "TRUNCATE" {
			return append(dst, v[:n]...), nil
		}
		p := last.Load()
		if p == nil || p.from != len(v) {
			if n*len(v) > maxProjection {
				return dst, advice.Errorf("VECTOR_REDUCE: from %d to %d dimensions is too much", len(v), advice.Value(n))
			}
			p = newProjection(len(v), n, method == "SPARSE_RANDOM_PROJECTION")
			last.Store(p)
		}
		for i := range n {
			sum := 0.0
			for j, x := range v {
				sum += x * float64(p.matrix[i*len(v)+j])
			}
			dst = append(dst, sum)
		}
		return dst, nil
	})
}

// newProjection makes a random matrix, which is always the same for the same dimensions. The sparse one is that of
// Achlioptas: two thirds are zero.
func newProjection(from, to int, sparse bool) *projection {
	p := &projection{from: from, matrix: make([]float32, from*to)}
	r := rand.New(rand.NewPCG(uint64(from), uint64(to)))
	scale := 1 / math.Sqrt(float64(to))
	for i := range p.matrix {
		if !sparse {
			p.matrix[i] = float32(r.NormFloat64() * scale)
			continue
		}
		switch r.IntN(6) {
		case 0:
			p.matrix[i] = float32(math.Sqrt(3) * scale)
		case 1:
			p.matrix[i] = float32(-math.Sqrt(3) * scale)
		}
	}
	return p
}

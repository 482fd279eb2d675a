// Package expr compiles SQL expressions and evaluates them over batches, a column at a time.
//
//	e, err := syntax.ParseExpr("UPPER(name) LIKE 'A%'")
//	c, err := expr.CompileCondition(e, schema, expr.ZETA)
//	keep, err := c.Keep(ctx, batch, nil)
//
// There is one dialect, which follows the SQL standard. The mode only decides what two operators do with null.
package expr

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// Mode says what a <> b and a || b do with null.
type Mode uint8

const (
	// ZETA is the mode of SeaTunnel: null differs from every value, and || skips it.
	ZETA Mode = iota
	// ANSI is the mode of the SQL standard: null makes the result null.
	ANSI
)

// String returns the name of the mode.
func (m Mode) String() string { return [...]string{"ZETA", "ANSI"}[m] }

// Env is the environment of an expression.
type Env struct {
	Now    func() time.Time
	Zone   *time.Location // of CURRENT_TIME and conversions from epochs
	Random func() uint64  // uniform bits for RAND() and UUID()
}

func (e Env) filled() Env {
	if e.Now == nil {
		e.Now = time.Now
	}
	if e.Zone == nil {
		e.Zone = time.Local
	}
	if e.Random == nil {
		e.Random = rand.Uint64
	}
	return e
}

// Program is a compiled expression. It may be used by several goroutines.
type Program struct {
	root     *node
	slots    int
	columns  []int
	warnings []string
	env      Env
	pool     sync.Pool
}

// Compile checks an expression against a schema and compiles it. Errors are *syntax.Error without Text; use
// syntax.ErrorAt with At to add it.
func Compile(e syntax.Expr, schema *record.Schema, mode Mode) (*Program, error) {
	c := &compiler{schema: schema, mode: mode, columns: map[int]*node{}}
	n, err := c.expr(e)
	if err != nil {
		return nil, err
	}
	return &Program{root: n, slots: c.slots, columns: slices.Sorted(maps.Keys(c.columns)), warnings: c.warnings, env: Env{}.filled()}, nil
}

// WithEnv returns a program that uses env. Zero members keep their defaults: the system's clock, zone and random
// numbers.
func (p *Program) WithEnv(env Env) *Program {
	return &Program{root: p.root, slots: p.slots, columns: p.columns, warnings: p.warnings, env: env.filled()}
}

// Type is the type of the result.
func (p *Program) Type() record.Type { return p.root.typ }

// Warnings says what has no effect in the expression.
func (p *Program) Warnings() []string { return p.warnings }

// Column returns the index of the column if the expression is just a column.
func (p *Program) Column() (int, bool) { return p.root.column - 1, p.root.column > 0 }

// Columns lists the indexes of the columns that the expression reads, in order.
func (p *Program) Columns() []int { return p.columns }

// Eval computes the expression for every row of b. The caller owns the array.
//
// Rows that cannot be computed (division by zero, a text that is not a number) do not affect the others: they are
// null in the array, which is returned together with a RowErrors.
func (p *Program) Eval(ctx context.Context, b *record.Batch) (arrow.Array, error) {
	f := p.frame(ctx, b)
	defer p.done(f)
	v := p.root.run(f)
	if err := f.finish(); err != nil {
		return nil, err
	}
	if len(f.failed) > 0 && v.arr == nil && v.mask != 0 {
		for _, r := range f.failed {
			v.setNull(r.Row, f.n)
		}
	}
	return v.array(f.n), f.errors()
}

// frame takes a frame from the pool and prepares it for b.
func (p *Program) frame(ctx context.Context, b *record.Batch) *frame {
	f, _ := p.pool.Get().(*frame)
	if f == nil {
		f = &frame{slots: make([]vec, p.slots)}
	}
	f.start(ctx, b.Data, b.Rows(), p.env)
	return f
}

func (p *Program) done(f *frame) {
	if f.clear() {
		p.pool.Put(f)
	}
}

// Condition is a compiled predicate.
type Condition struct{ program *Program }

// CompileCondition compiles a WHERE clause or another predicate. The expression must be BOOLEAN.
func CompileCondition(e syntax.Expr, schema *record.Schema, mode Mode) (*Condition, error) {
	p, err := Compile(e, schema, mode)
	if err != nil {
		return nil, err
	}
	if k := p.root.typ.Kind; k != record.Boolean && k != record.Null {
		return nil, at(e, "a condition must be BOOLEAN; %s is %s", e, typeName(p.root.typ))
	}
	return &Condition{p}, nil
}

// WithEnv works like Program.WithEnv.
func (c *Condition) WithEnv(env Env) *Condition { return &Condition{c.program.WithEnv(env)} }

// Columns returns the indexes of the columns that the condition reads.
func (c *Condition) Columns() []int { return c.program.Columns() }

// Keep sets keep[i] to whether the condition is true for row i of b, and returns keep, grown if it is too short. Null
// counts as not true. Errors are those of Program.Eval; rows with an error are not kept.
func (c *Condition) Keep(ctx context.Context, b *record.Batch, keep []bool) ([]bool, error) {
	f := c.program.frame(ctx, b)
	defer c.program.done(f)
	v := c.program.root.run(f)
	if err := f.finish(); err != nil {
		return nil, err
	}
	keep = grow(keep, f.n)
	for i := range keep {
		keep[i] = v.isTrue(i)
	}
	for _, r := range f.failed {
		keep[r.Row] = false
	}
	return keep, f.errors()
}

// at returns an error at the position of e.
func at(e syntax.Expr, format string, args ...any) error {
	return syntax.NewError(e.At(), format, args...)
}

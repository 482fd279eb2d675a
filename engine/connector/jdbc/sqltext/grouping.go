package sqltext

import "slices"

// precedences has the binary operators, from the weakest to the strongest.
var precedences = [][]string{
	{"OR"}, {"AND"}, {"=", "<>", "!=", "<", "<=", ">", ">=", "<=>", "IS", "IN", "LIKE"},
	{"||", "|", "&"}, {"+", "-"}, {"*", "/", "%", "DIV", "MOD"},
}

// strongestLogical is the precedence of AND. Servers regroup the operators up to it.
const strongestLogical = 2

// precedence returns how strongly an operator binds, from 1 on, and 0 for another token.
func precedence(t Token) int {
	return 1 + slices.IndexFunc(precedences, func(operators []string) bool { return t.Is(operators...) })
}

// weakest returns the lowest precedence outside parentheses and CASE, or 0 if there is no binary operator.
func weakest(ts Tokens) (lowest int) {
	cases := 0
	for i := 0; i < len(ts); i = ts.Next(i) {
		p := precedence(ts[i])
		isSign := i == 0 || precedence(ts[i-1]) > 0 || ts[i-1].Is(",")
		switch {
		case ts[i].Is("CASE"):
			cases++
		case ts[i].Is("END"):
			cases--
		case cases == 0 && p > 0 && !isSign && (lowest == 0 || p < lowest):
			lowest = p
		}
	}
	return lowest
}

// grouped removes the parentheses that do not change the order of operators. Some servers print all, and others only these.
func grouped(ts Tokens) (out Tokens) {
	for i := 0; i < len(ts); i++ {
		end := ts.Next(i)
		if !ts[i].Is("(") || end < i+2 {
			out = append(out, ts[i])
			continue
		}
		inside := grouped(unwrapped(ts[i+1 : end-1]))
		if parenthesesMatter(ts.At(i-1), ts[i], ts.At(end), weakest(inside)) {
			inside = slices.Concat(ts[i:i+1], inside, ts[end-1:end])
		}
		out = append(out, inside...)
		i = end - 1
	}
	return out
}

// parenthesesMatter reports whether an expression whose weakest operator has the precedence inner needs its parentheses.
func parenthesesMatter(before, open, after Token, inner int) bool {
	if inner == 0 {
		return false
	}
	left := precedence(before)
	isName := before.Text != "" && (before.Name() != before.Text || (before.Text[0] >= 'A' && before.Text[0] != '['))
	isCall := isName && left == 0 && before.End == open.Start && !before.Is("CHECK", "DEFAULT", "AS", "WHERE")
	leftBindsFirst := left > inner || (left == inner && inner > strongestLogical)
	return isCall || leftBindsFirst || precedence(after) > inner
}

package infer

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record/textvalue"
)

// role is what a row at the start of a table is.
type role uint8

const (
	dataRow role = iota
	doubtfulRow
	headerRow
)

// evidence counts the filled cells of a row by how they compare with the cells below them.
type evidence struct {
	texts    int // neither numbers nor dates
	repeated int // texts that also appear below, or stand for null
	typed    int // other texts above some value
	heading  int // those of typed that are words above a column of values
	numbers  int // values other than years and dates
	unlike   int // years and dates above other values
	unclear  int // years above similar numbers, and dates above some dates
	alike    int // years above years, and dates above dates
}

func weigh(row []string, below [][]string) (e evidence) {
	for i, cell := range row {
		cell = strings.TrimSpace(cell)
		beneath := func(has func(string) bool) bool {
			return slices.ContainsFunc(below, func(r []string) bool { return i < len(r) && has(strings.TrimSpace(r[i])) })
		}
		same, similar := isDate, isDate
		if isYear(cell) {
			same, similar = isYear, isNearYear
		}
		isPeriod := same(cell)
		switch {
		case cell == "":
		case isPeriod && mostHave(below, i, same):
			e.alike++
		case isPeriod && (beneath(similar) || len(below) == 0):
			e.unclear++
		case isPeriod:
			e.unlike++
		case isValue(cell):
			e.numbers++
		case beneath(func(value string) bool { return value == cell }), slices.Contains(NullWords, strings.ToLower(cell)):
			e.texts++
			e.repeated++
		default:
			e.texts++
			if beneath(isValue) {
				e.typed++
			}
			if strings.ContainsFunc(cell, isWordly) && mostHave(below, i, isValue) {
				e.heading++
			}
		}
	}
	return e
}

func isWordly(r rune) bool { return unicode.IsLetter(r) || r == '%' }

// roleOf tells a header from data. Texts must stand above a column that is not text, or mostly not appear as values. Years and dates
// must be unlike the values below them.
func roleOf(row []string, below [][]string) role {
	below = slices.DeleteFunc(slices.Clone(below), func(r []string) bool { return filled(r) == 0 || slices.Equal(r, row) })
	e := weigh(row, below)
	periods := e.unlike + e.unclear + e.alike
	isNamed := e.heading > 0 || slices.ContainsFunc(row, isUsualName)
	hasNewTexts := 2*e.repeated < e.texts
	switch {
	case e.numbers+periods == 0 && (e.typed > 0 || hasNewTexts):
		return headerRow
	case e.numbers+periods == 0:
		return dataRow
	case e.heading > 1 && e.heading >= e.numbers+e.alike:
		return headerRow
	case e.numbers > 0 && hasNewTexts && isNamed && isSeries(row, below):
		return headerRow
	case e.numbers > 0 && (e.heading > 1 || e.unlike > e.numbers+e.alike):
		return doubtfulRow
	case e.numbers > 0:
		return dataRow
	case e.alike == 0 && (e.unlike > 1 || isNamed || (hasNewTexts && e.unclear == 0)):
		return headerRow
	case isSeries(row, below):
		return headerRow
	case e.unlike+e.unclear > 0 && len(below) > 0, e.heading > 0:
		return doubtfulRow
	}
	return dataRow
}

// isSeries reports whether the numbers of a row are ascending years or count up in equal steps, like ages, and those of the rows below do not.
func isSeries(row []string, below [][]string) bool {
	return countsUp(row) && len(below) > 0 && !slices.ContainsFunc(below, countsUp)
}

func countsUp(row []string) bool {
	var numbers []int
	for _, cell := range row {
		if n, err := strconv.Atoi(strings.TrimSpace(cell)); err == nil {
			numbers = append(numbers, n)
		}
	}
	areYears := len(numbers) > 3 && numbers[0] >= 1700 && numbers[len(numbers)-1] <= 2300
	if areYears && slices.IsSorted(numbers) && len(slices.Compact(slices.Clone(numbers))) == len(numbers) {
		return true
	}
	for i := 2; i < len(numbers); i++ {
		if numbers[i]-numbers[i-1] != numbers[1]-numbers[0] {
			return false
		}
	}
	return len(numbers) > 2 && numbers[1] > numbers[0]
}

// MayBeHeader reports whether the first of the rows that are read as data may have names instead. named says that a header precedes it.
func MayBeHeader(rows [][]string, named bool) bool {
	first := slices.IndexFunc(rows, func(row []string) bool { return filled(row) > 0 })
	if first < 0 {
		return false
	}
	if !named {
		return roleOf(rows[first], rows[first+1:]) == doubtfulRow
	}
	e := weigh(rows[first], rows[first+1:])
	isLoneUnit := e.heading == 1 && filled(rows[first]) == 1 && !isFilled(rows[first], 0)
	return isLoneUnit || (e.numbers+e.alike+e.unclear == 0 && e.heading+e.unlike > 1)
}

// usualNames are names of columns that are seldom values.
var usualNames = strings.Fields(`id key name first_name last_name title type status code value text description comment category
	email phone address city country url date time nom nombre nome 姓名 名称 编号 氏名 名前 이름 имя название
	district region state county area year month age item product`)

func isUsualName(text string) bool {
	return slices.Contains(usualNames, strings.ReplaceAll(strings.ToLower(strings.TrimSpace(text)), " ", "_"))
}

// isValue reports whether a text is a number, a date or a truth value.
func isValue(text string) bool {
	var c Column
	c.Add([]byte(text), textvalue.Untyped)
	return c.typed > 0 || c.coded
}

// isDate reports whether a text is a date, with or without a time.
func isDate(text string) bool { return threeParts.MatchString(text) && isValue(text) }

// threeParts matches the start of a date, and of no number: thousands separators leave groups of three digits.
var threeParts = lazyregexp.New(`^(\d{4}|\d\d?|\pL{3,})[-./ ]+(\d\d?|\pL{3,})[-./, ]+\d`)

func isYear(text string) bool {
	return len(text) == 4 && (text[:2] == "19" || text[:2] == "20") && strings.Trim(text, "0123456789") == ""
}

// isNearYear reports whether a text is a whole number that could stand in one column with a number such as 2000.
func isNearYear(text string) bool {
	n, err := strconv.Atoi(text)
	return err == nil && n >= 1000 && n < 4000
}

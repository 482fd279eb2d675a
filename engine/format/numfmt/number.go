package numfmt

import "strconv"

// exact is how many digits a spreadsheet shows of a number. Those behind them are noise of the binary fraction.
const exact = 15

// digits is a number as 0.text × 10^point.
type digits struct {
	text  [exact]byte
	n     int // digits in text; the last one is not 0
	point int
}

// digitsOf returns the digits of the absolute value of v.
func digitsOf(v float64) digits {
	var d digits
	var buf [32]byte
	if v < 0 {
		v = -v
	}
	text := strconv.AppendFloat(buf[:0], v, 'e', exact-1, 64) // d.dddddddddddddde±dd
	d.text[0] = text[0]
	copy(d.text[1:], text[2:exact+1])
	exponent, _ := strconv.Atoi(string(text[exact+2:])) // always a number
	d.n, d.point = exact, exponent+1
	d.trim()
	return d
}

func (d *digits) trim() {
	for d.n > 0 && d.text[d.n-1] == '0' {
		d.n--
	}
	if d.n == 0 {
		d.point = 0
	}
}

// round rounds to a number of decimals, halves up.
func (d *digits) round(decimals int) {
	keep := d.point + decimals
	if keep >= d.n {
		return
	}
	if keep < 0 {
		d.n, d.point = 0, 0
		return
	}
	up := d.text[keep] >= '5'
	d.n = keep
	for up && d.n > 0 && d.text[d.n-1] == '9' {
		d.n--
	}
	if up && d.n > 0 {
		d.text[d.n-1]++
	} else if up {
		d.text[0] = '1'
		d.n = 1
		d.point++
	}
	d.trim()
}

// at returns the digit at a place: 0 for ones, 1 for tens, -1 for tenths.
func (d *digits) at(place int) byte {
	if i := d.point - 1 - place; i >= 0 && i < d.n {
		return d.text[i]
	}
	return '0'
}

// digit appends what a token of a number shows.
func (s *section) digit(dst []byte, t *token, d *digits) []byte {
	switch t.kind {
	case '.':
		if s.whole == 0 { // as with .00
			for place := d.point - 1; place >= 0; place-- {
				dst = append(dst, d.at(place))
			}
		}
		return append(dst, '.')
	case 'L':
		return append(dst, t.text...)
	case '0', '#', '?':
	default:
		return dst
	}
	if t.n < 0 {
		if t.kind == '0' || d.n > d.point-1-t.n {
			dst = append(dst, d.at(t.n))
		}
		return dst
	}
	place := t.n
	if place == s.whole-1 { // the first one also shows all digits before it
		place = max(place, d.point-1)
	}
	for ; place >= t.n; place-- {
		if place >= d.point && t.kind != '0' {
			continue
		}
		dst = append(dst, d.at(place))
		if s.grouped && place > 0 && place%3 == 0 {
			dst = append(dst, ',')
		}
	}
	return dst
}

// scientific appends a number with an exponent, which is a multiple of the number of digits before the point.
func (s *section) scientific(dst []byte, d digits) []byte {
	width := max(s.whole, 1)
	exponent := 0
	if d.n > 0 {
		exponent = floorTo(d.point-1, width)
		d.point -= exponent
		d.round(s.decimals)
		if d.point > width {
			exponent += width
			d.point -= width
		}
	}
	for i := range s.tokens {
		t := &s.tokens[i]
		if t.kind != 'E' {
			dst = s.digit(dst, t, &d)
			continue
		}
		dst = append(dst, 'E')
		if exponent < 0 {
			dst = append(dst, '-')
		} else if t.text == "+" {
			dst = append(dst, '+')
		}
		text := strconv.Itoa(max(exponent, -exponent))
		for range t.n - len(text) {
			dst = append(dst, '0')
		}
		dst = append(dst, text...)
	}
	return dst
}

// floorTo returns the highest multiple of unit that is not above n.
func floorTo(n, unit int) int {
	rest := n % unit
	if rest < 0 {
		rest += unit
	}
	return n - rest
}

// AppendGeneral appends a number with all its digits: plain, or with an exponent if it would have more than 21 digits
// before or 10 zeros after the decimal point.
func AppendGeneral(dst []byte, v float64) []byte {
	if v < 0 {
		dst = append(dst, '-')
	}
	d := digitsOf(v)
	if d.n == 0 {
		return append(dst, '0')
	}
	exponent := 0
	if d.point > 21 || d.point < -9 {
		exponent = d.point - 1
		d.point = 1
	}
	for place := max(d.point-1, 0); place >= 0; place-- {
		dst = append(dst, d.at(place))
	}
	if d.n > d.point {
		dst = append(dst, '.')
		for place := -1; d.point-1-place < d.n; place-- {
			dst = append(dst, d.at(place))
		}
	}
	if exponent != 0 {
		dst = append(dst, 'E')
		if exponent > 0 {
			dst = append(dst, '+')
		}
		dst = strconv.AppendInt(dst, int64(exponent), 10)
	}
	return dst
}

package charset

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Thresholds of a guess, as costs unless they say otherwise.
const (
	sureMargin  = 10 // by which a sure guess beats every other reading
	foreignCost = 4  // of a word from another language of the same encoding
	formerBonus = 2  // of the reading of earlier releases, so that a toss-up does not stop a command that worked
	leastBytes  = 3  // distinct bytes outside ASCII; with fewer, one misjudged character would decide
	mostOdd     = 0.2
	maxReadings = 4
)

// Guess is the result of rating a Sample in all Encodings.
type Guess struct {
	// Readings are the likely encodings, the best one first. Each gives another text.
	Readings []Reading
	// Sure indicates that the best reading is far more likely than all others, and looks like text in its languages.
	Sure bool
	// Former is the encoding in which releases up to 0.2.0 read the text.
	Former string
}

// Established reports whether releases up to 0.2.0 chose the best reading.
func (g Guess) Established() bool { return g.Readings[0].Encoding == g.Former }

// Reading is a text as an encoding gives it.
type Reading struct {
	Encoding string
	Example  string // a few words, without control characters
}

// rating is how well an encoding fits some words.
type rating struct {
	name  string
	words []string  // decoded
	costs []float64 // of each word in the language that it fits best
	cost  float64
	odd   float64 // share of the characters outside ASCII that none of its languages has
}

func (e Encoding) rate(words []string) rating {
	out := rating{name: e.Name}
	totals := make([]float64, len(e.Locales))
	costs := make([]float64, len(e.Locales))
	odd, characters := 0, 0
	for _, word := range words {
		text := e.decode(word)
		out.words = append(out.words, text)
		s := spell(text)
		fewest := math.MaxInt
		for i, locale := range e.Locales {
			cost, n := languages()[locale].rate(s)
			costs[i], fewest = cost, min(fewest, n)
		}
		out.costs = append(out.costs, slices.Min(costs))
		foreign := slices.Min(costs) + foreignCost
		for i, cost := range costs {
			totals[i] += min(cost, foreign)
		}
		odd += fewest
		for _, r := range text {
			if r >= utf8.RuneSelf {
				characters++
			}
		}
	}
	out.cost = e.rarity + slices.Min(totals)
	out.odd = float64(odd) / float64(max(characters, 1))
	return out
}

// rateAll returns the ratings of all Encodings, in their order.
func rateAll(words []string) []rating {
	ratings := make([]rating, len(Encodings))
	for i, e := range Encodings {
		ratings[i] = e.rate(words)
	}
	return ratings
}

// lead returns by how much r fits better than another rating in the words that they read differently. In a list of names from many
// countries, the other words say nothing about these.
func (r rating) lead(other rating) (lead float64) {
	for i, word := range r.words {
		if word != other.words[i] {
			lead += other.costs[i] - r.costs[i]
		}
	}
	return lead
}

func byCost(a, b rating) int { return cmp.Compare(a.cost, b.cost) }

// Guess rates the sample, which must not be empty.
func (s *Sample) Guess() Guess {
	ratings := rateAll(s.words)
	ratings[find(s.former)].cost -= formerBonus
	former := ratings[find(s.former)]
	names := append([]rating{former}, ratings...) // the first of equal readings names them
	slices.SortStableFunc(ratings, byCost)
	var distinct []rating
	for _, r := range ratings {
		r.name = names[slices.IndexFunc(names, func(n rating) bool { return slices.Equal(n.words, r.words) })].name
		if !slices.ContainsFunc(distinct, func(d rating) bool { return slices.Equal(d.words, r.words) }) {
			distinct = append(distinct, r)
		}
	}
	best := distinct[0]
	if former.lead(best) > 0 {
		best = former
	}
	likely := []rating{best}
	for _, r := range distinct {
		margin, lead := r.cost-best.cost, best.lead(r)
		if best.name == former.name { // the bonus is no evidence
			margin -= formerBonus
		}
		if r.name == former.name {
			lead -= sureMargin / 2
		}
		if r.name != best.name && (margin < sureMargin || (lead < 0 && r.odd <= best.odd)) {
			likely = append(likely, r)
		}
	}
	g := Guess{Former: former.name}
	enoughBytes := best.name == former.name || best.name == western || s.distinctBytes() >= leastBytes
	g.Sure = len(likely) == 1 && best.odd <= mostOdd && enoughBytes
	shown := likely[:min(len(likely), maxReadings)]
	if !g.Sure && !slices.ContainsFunc(shown, func(r rating) bool { return r.name == former.name }) {
		shown = append(shown, former)
	}
	for i, example := range examples(shown) {
		g.Readings = append(g.Readings, Reading{shown[i].name, example})
	}
	return g
}

func (s *Sample) distinctBytes() int {
	seen := map[byte]bool{}
	for _, word := range s.words {
		for _, c := range []byte(word) {
			if c >= utf8.RuneSelf {
				seen[c] = true
			}
		}
	}
	return len(seen)
}

// examples returns the same few words of each rating, among them one for each two ratings that tells them apart.
func examples(ratings []rating) []string {
	var chosen []int
	for i, a := range ratings {
		for _, b := range ratings[:i] {
			differs := func(word int) bool { return a.words[word] != b.words[word] }
			for word := 0; word < len(a.words) && !slices.ContainsFunc(chosen, differs); word++ {
				if differs(word) {
					chosen = append(chosen, word)
				}
			}
		}
	}
	for word := 0; word < len(ratings[0].words) && len(chosen) < 3; word++ {
		if !slices.Contains(chosen, word) {
			chosen = append(chosen, word)
		}
	}
	slices.Sort(chosen)
	out := make([]string, len(ratings))
	for i, r := range ratings {
		var parts []string
		for _, word := range chosen {
			letters := []rune(r.words[word])
			parts = append(parts, string(letters[:min(len(letters), 24)]))
		}
		out[i] = strings.Map(printable, strings.Join(parts, " "))
	}
	return out
}

func printable(r rune) rune {
	if unicode.IsGraphic(r) {
		return r
	}
	return utf8.RuneError
}

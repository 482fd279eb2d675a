package infer

import (
	"fmt"
	"strings"
	"testing"
)

func TestFindHeader(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		rows, names string
		at, first   int
	}{
		"header":           {"id,city/1,Osaka/2,Nara", "id,city", 0, 1},
		"texts only":       {"name,city/Ann,Osaka/Bob,Nara", "name,city", 0, 1},
		"no header":        {"1,Osaka/2,Nara", "column1,column2", -1, 0},
		"value appears":    {"Osaka,a/Nara,b/Osaka,c", "column1,column2", -1, 0},
		"title":            {"Sales 2024,,//id,city,price/1,Osaka,2/2,Nara,3", "id,city,price", 2, 3},
		"underline":        {"id,city/--,----/1,Osaka", "id,city", 0, 2},
		"years":            {"country,2023,2024/de,5,7/fr,6,8", "country,2023,2024", 0, 1},
		"rows with years":  {"Ann,2023,2024/Bob,2022,2021", "column1,column2,column3", -1, 0},
		"unnamed":          {"id,,a,a/1,2,3,4", "id,column2,a,a_2", 0, 1},
		"empty at the end": {"id,city,/1,Osaka,/2,Nara,", "id,city", 0, 1},
		"one column":       {"email/a@b.c/d@e.f", "email", 0, 1},
		"nothing":          {"", "", -1, 0},
	} {
		var rows [][]string
		for _, row := range strings.Split(c.rows, "/") {
			rows = append(rows, strings.Split(row, ","))
		}
		h := FindHeader(rows, Given{Skip: -1})
		if names := strings.Join(h.Names[:len(h.Names)-h.Optional], ","); names != c.names || h.At != c.at || h.First != c.first {
			t.Errorf("%s: %+v", name, h)
		}
	}
}

func TestAHeaderWithoutEvidenceIsNoted(t *testing.T) {
	t.Parallel()
	for text, noted := range map[string]bool{
		"ann@example.com/bob@example.com": true,
		"Ann,Osaka/Bob,Nara":              true,
		"A17,Osaka/B18,Nara":              true,
		"Ann,Osaka":                       true,
		"Ann,unknown/Bob,tall/Eve,180":    true,
		"a,b/x,1/y,NA":                    false,
		"contact/ann@example.com":         false,
		"sku,town/A17,Osaka/B18,Nara":     false,
		"Name,town/Ann,Osaka":             false,
		"land,2023,2024/de,5,7":           false,
	} {
		var rows [][]string
		for row := range strings.SplitSeq(text, "/") {
			rows = append(rows, strings.Split(row, ","))
		}
		given := Given{Skip: -1}
		notes := strings.Trim(fmt.Sprint(FindHeader(rows, given).Notes("f", rows, given)), "[]")
		if strings.Contains(notes, "csv_use_header_line = false") != noted {
			t.Errorf("%s: %q", text, notes)
		}
	}
}

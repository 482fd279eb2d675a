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
		for row := range strings.SplitSeq(c.rows, "/") {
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

func TestNoHeaderIsLost(t *testing.T) {
	t.Parallel()
	const data, doubt = "data", "doubt"
	for text, want := range map[string]string{
		"Country,2024-01-01/de,5/fr,7":                           "Country,2024-01-01",
		"land,2024-01-01,2024-02-01/de,5,6/fr,7,8":               "land,2024-01-01,2024-02-01",
		"district,2021/north,1987/south,530":                     "district,2021",
		"land,2021/de,5/fr,7":                                    "land,2021",
		"land,2021,2022,2023/de,1950,2001,1999":                  "land,2021,2022,2023",
		"age,0,1,2/men,5,9,4/women,6,3,8":                        "age,0,1,2",
		"region,2000,2005,2010,2100/world,1.5,2.5,3.5,4.5":       "region,2000,2005,2010,2100",
		"air,Butanol,x/air,Ethane,y/air,Ozone,z":                 data,
		"Who,Pear,Why/Ann,Pear,x/Bob,,y/Eve,Pear,z":              "Who,Pear,Why",
		"Ann,2000/Bob,1500/Eve,3100":                             doubt,
		"time,temp/s,K/1,280/2,281":                              doubt,
		"name,weight/,kg/Ann,61/Bob,80":                          doubt,
		"Ann,2021/Bob,1987":                                      data,
		"Ann,2024-01-01/Bob,2024-02-01":                          data,
		"1,Ann,2000/2,Bob,500":                                   data,
		"Region,Sales,,Cost,/,Q1,Q2,Q1,Q2/a,1,2,3,4/b,5,6,7,9":   "Region,Sales Q1,Sales Q2,Cost Q1,Cost Q2",
		",Sales,,Cost,/Region,Q1,Q2,Q1,Q2/a,1,2,3,4/b,5,6,7,9":   "Region,Sales Q1,Sales Q2,Cost Q1,Cost Q2",
		",2023,,2024,/Region,men,women,men,women/a,1,2,3,5":      "Region,2023 men,2023 women,2024 men,2024 women",
		"Region,Sales,/,2023,2024/a,1,2/b,3,4":                   "Region,Sales 2023,Sales 2024",
		"ID,Cycle?,Bikes?,/,Response,Road,Cargo/1,Yes,Road,/2,,": "ID,Cycle? Response,Bikes? Road,Bikes? Cargo",
		"time,temp/(s),(K)/1,280/2,281":                          "time (s),temp (K)",
		"Sales of 2024,,/id,city,price/1,Osaka,2":                "id,city,price",
		"Account,Ann,,/id,city,a,b/1,Osaka,2,3/2,Nara,3,5":       "id,city,a,b",
		"see,the,,notes/or,ask,,us/id,city,a,b/1,Osaka,2,3":      "id,city,a,b",
		",o,,/x,e,D,M/1,2.5,3,4/2,3.5,4,5":                       "x,o e,D,M",
		",a,,b,/n,x,y,x,y/1,2,3,4,5/2,3,4,5,7":                   "n,a x,a y,b x,b y",
		"Name,,,/,,,/Amount,Unit,Product,ABS/,,,0":               "Amount,Unit,Product,ABS",
		"# Fuels/# IPCC, 1996/#/fuel,value/oil,20/gas,15":        "fuel,value",
		"# name,city/Ann,Osaka/Bob,Nara":                         "# name,city",
		"name,age/Ann,unknown/Bob,5/Eve,7":                       "name,age",
		"name,a,b/North,,/Ann,1,2/Bob,3,4":                       "name,a,b",
	} {
		var rows [][]string
		for row := range strings.SplitSeq(text, "/") {
			rows = append(rows, strings.Split(row, ","))
		}
		h := FindHeader(rows, Given{Skip: -1})
		got := strings.Join(h.Names, ",")
		if h.Doubtful {
			got = doubt
		} else if h.At < 0 {
			got = data
		}
		if got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}

func TestLinksAndSentencesAreNoNames(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"https://example.com/a\nhttps://example.com/b": "column1",
		"Source: https://example.com":                  "column1",
		"url\nhttps://example.com/a":                   "url",
		"|of us|in the list,|\nwho are|few|here,|\nName|Job|Age|Kids\nAnn|cook|31|2\nBob|actor|45|1": "Name|Job|Age|Kids",
	} {
		var rows [][]string
		for row := range strings.Lines(text) {
			rows = append(rows, strings.Split(strings.TrimSpace(row), "|"))
		}
		if got := strings.Join(FindHeader(rows, Given{Skip: -1}).Names, "|"); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func TestALoneWordThatSpreadsIntoNamesIsNoted(t *testing.T) {
	t.Parallel()
	for text, noted := range map[string]bool{
		",draft,,/id,city,a,b/1,Osaka,2,3/2,Nara,3,5":          true,
		",,,kg/id,city,a,b/1,Osaka,2,3/2,Nara,3,5":             false,
		",Sales,,Cost,/Region,Q1,Q2,Q1,Q2/a,1,2,3,4/b,5,6,7,9": false,
		"id,city/1,Osaka": false,
	} {
		var rows [][]string
		for row := range strings.SplitSeq(text, "/") {
			rows = append(rows, strings.Split(row, ","))
		}
		given := Given{Skip: -1}
		if notes := fmt.Sprint(FindHeader(rows, given).Notes("f", rows, given)); strings.Contains(notes, "skip_header_row_number") != noted {
			t.Errorf("%s: %s", text, notes)
		}
	}
}

package charset

import (
	"slices"
	"strings"
	"testing"
	"unicode"
)

func inEncoding(t testing.TB, text, name string) string {
	t.Helper()
	raw, ok := Encodings[find(name)].encode(text)
	if !ok {
		t.Fatalf("%s cannot write %s", name, text)
	}
	return raw
}

func sampleOf(raw string) *Sample {
	s := new(Sample)
	s.Add([]byte(raw))
	return s
}

// places are a few values of a column, and the encodings in which they are common.
var places = map[string]string{
	"Москва;Казань;Самара;Нижний Новгород;Екатеринбург":         "windows-1251 KOI8-R IBM866",
	"ИВАНОВ;ПЕТРОВА;СМИРНОВ;КУЗНЕЦОВА;ВАСИЛЬЕВ":                 "windows-1251 KOI8-R IBM866",
	"東京都;大阪府;さいたま市;株式会社サンプル":                                    "Shift_JIS EUC-JP",
	"ﾔﾏﾀﾞ ﾀﾛｳ;ｽｽﾞｷ ﾊﾅｺ;ﾄｳｷｮｳ;ｻｰﾋﾞｽ":                             "Shift_JIS",
	"서울특별시;부산광역시;김민수;경기도 수원시":                                   "EUC-KR",
	"北京市;上海市;广东省深圳市;张伟;有限公司":                                    "GBK",
	"臺北市;高雄市;陳怡君;股份有限公司":                                        "Big5",
	"Łódź;Białystok;Gdańsk;Świętokrzyskie;Elbląg;Dąbrowa;Śląsk": "windows-1250 ISO-8859-2",
	"Plzeň;České Budějovice;Třebíč;Havířov;Přerov;Žďár;Vyškov":  "windows-1250 ISO-8859-2",
	"Köln;Besançon;São Paulo;Tromsø;España;Genève":              "windows-1252",
	"Αθήνα;Θεσσαλονίκη;Πάτρα;Ηράκλειο":                          "windows-1253",
}

func TestAFewValuesAreEnough(t *testing.T) {
	t.Parallel()
	for text, names := range places {
		for name := range strings.FieldsSeq(names) {
			g := sampleOf(inEncoding(t, text, name)).Guess()
			if !g.Sure || g.Readings[0].Encoding != name {
				t.Errorf("%s in %s: %+v", text, name, g)
			}
		}
	}
}

func TestShortTextsOfEarlierReleasesAreReadAsBefore(t *testing.T) {
	t.Parallel()
	for name, texts := range map[string][]string{
		western: {"Jörg", "café", "£5", "5 €", "25°C", "m³", "½", "µg", "Acme®", "Acme™", "© 2024", "a – b", "1\u00a0000", "“yes”", "São João",
			"don’t it’s I’m John’s we’re can’t “quoted” – well…", "MÜLLER", "Muñoz", "Nº", "Søren", "Åsa", "à", "Zoë", "naïve", "§ 5", "±3", "• item"},
		chinese: {"北京", "张三", "男;女", "是", "姓名", "王芳", "李娜", "元", "备注", "上海"},
	} {
		for _, text := range texts {
			if g := sampleOf(inEncoding(t, text, name)).Guess(); g.Former != name || !g.Established() {
				t.Errorf("%s: %+v", text, g)
			}
		}
	}
}

func TestRepetitionIsNoEvidence(t *testing.T) {
	t.Parallel()
	g := sampleOf(strings.Repeat("1,Mal\xe8\n", 5000)).Guess()
	if g.Sure || !slices.Contains(g.Readings, Reading{"windows-1250", "Malč"}) || !slices.Contains(g.Readings, Reading{western, "Malè"}) {
		t.Errorf("%+v", g)
	}
}

func TestAFileInAnotherEncodingIsFound(t *testing.T) {
	t.Parallel()
	var files Files
	files.AddFile("long", sampleOf(inEncoding(t, "Москва;Казань;Самара;Нижний Новгород;Екатеринбург", "windows-1251")))
	files.AddFile("short", sampleOf(inEncoding(t, "Уфа", "windows-1251")))
	if misfit, found := files.Misfit("windows-1251"); found || !files.Guess().Sure {
		t.Errorf("%+v, %+v", misfit, files.Guess())
	}
	files.AddFile("other", sampleOf(inEncoding(t, "Владивосток;Новосибирск", "KOI8-R")))
	if misfit, found := files.Misfit("windows-1251"); !found || misfit.File != "other" || misfit.Encoding != "KOI8-R" {
		t.Errorf("%+v", misfit)
	}
}

func TestGarbledTextIsToldFromCorrectText(t *testing.T) {
	t.Parallel()
	for text, names := range places {
		for name := range strings.FieldsSeq(names) {
			if wrong, garbled := Garbled([]string{text, "Hélène Müller"}, name); garbled {
				t.Errorf("%s is taken for %s read as %+v", text, name, wrong)
			}
			raw := inEncoding(t, text, name)
			former := Encodings[find(formerGuess([]byte(raw)))]
			if former.Name == name || strings.Contains(former.decode(raw), "\uFFFD") { // such rows were rejected
				continue
			}
			if wrong, garbled := Garbled([]string{former.decode(raw)}, name); !garbled || wrong.Encoding != former.Name {
				t.Errorf("%s in %s, read as %s: %+v", text, name, former.Name, wrong)
			}
		}
	}
}

func FuzzGuess(f *testing.F) {
	f.Add([]byte("J\xf6rg,\x81\x30\x81\x30\x1b\xff"))
	f.Add([]byte(strings.Repeat("\xb1", 2*maxWord+1)))
	f.Fuzz(func(t *testing.T, raw []byte) {
		s := sampleOf(string(raw))
		if s.Empty() {
			return
		}
		g := s.Guess()
		if len(s.words) > MaxWords || len(g.Readings) == 0 || len(g.Readings) > maxReadings+1 || (g.Sure && len(g.Readings) > 1) {
			t.Fatalf("%d words: %+v", len(s.words), g)
		}
		for _, r := range g.Readings {
			if find(r.Encoding) < 0 || strings.ContainsFunc(r.Example, unicode.IsControl) || strings.Contains(r.Example, `"`) {
				t.Errorf("%+v", r)
			}
		}
		Garbled([]string{string(raw)}, g.Readings[0].Encoding)
	})
}

package ftpfile

import (
	"fmt"
	"testing"
	"time"
)

func TestEveryLineIsParsedOrAnError(t *testing.T) {
	const day, none = " 2024-05-03", " 0001-01-01"
	for line, want := range map[string]string{
		"-rw-r--r--    1 0        12         2024 May 03  2024  a b":    " a b 2024" + day,
		"-rw-r--r--+ 1 ftp domain users 7 May  3 10:00 5 May 03 2020 x": "5 May 03 2020 x 7" + day,
		"-rw-r--r-- 1 ftp ftp 7 Dec 31 10:00 a":                         "a 7 2023-12-31",
		"-rw-r--r-- 1 ftp 7 Mär  3  2024 a":                             "a 7" + none,
		"-rw-r--r-- 1 0 0 7  3. Mai 10:00 a":                            "a 7" + none,
		"drwxr-xr-x 1 ftp ftp 7  5月  3日 2024年 销售":                       "销售/ 7" + none,
		"lrwxrwxrwx 1 ftp ftp 7 2024-05-03 10:00 a -> ../b":             "a>../b 7" + day,
		"05-03-24  10:00AM       <DIR>          a b":                    "a b/ 0" + day,
		"Type=Dir;Modify=20240503100000.250; a; b":                      "a; b/ 0" + day,
		"type=OS.unix=slink:/B;modify=20240503100000; a":                "a>/B -1" + day,
		"type=file; a":           "a -1" + none,
		"总用量 12":                 " 0" + none,
		"type=unknown;size=1; a": "error",
		"a.csv 12":               "error",
		"A.CSV;1  2/3  3-MAY-2024 10:00 [FTP] (RWED,,,)": "error",
	} {
		e, err := parseEntry(line, time.Date(2024, 6, 1, 0, 0, 0, 0, time.UTC))
		got := e.Path
		if e.Dir {
			got += "/"
		} else if e.Link {
			got += ">" + e.target
		}
		got += fmt.Sprintf(" %d %s", e.Size, e.ModTime.Format(time.DateOnly))
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

package jdbcurl

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestSessionVariables(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"FOREIGN_KEY_CHECKS=0":                           "[{foreign_key_checks 0}], 0 warnings",
		"@@session.a = 'x,;y' ;@b=concat(1,2),":          "[{a 'x,;y'} {@b concat(1,2)}], 0 warnings",
		"AutoCommit=0,@@unique_checks=0,time_zone='UTC'": "[], 3 warnings",
		"sql_mode=''":  "[{sql_mode ''}], 1 warnings",
		"GLOBAL a=1":   "invalid",
		"@@global.a=1": "invalid",
		"a='1":         "invalid",
		"a":            "invalid",
	} {
		target, _, err := Parse("jdbc:mysql://h/d?sessionVariables="+text, nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%v, %d warnings", target.Variables, len(target.Warnings))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestZoneInTheOptionsOfPostgreSQL(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"-c%20TimeZone=Asia/Shanghai": "+08:00",
		"-c+a=1+-c+timezone=UTC+8":    "-08:00",
		"--TimeZone=-05:30":           "+05:30",
		"-cTIMEZONE=-3":               "-03:00",
		"-c%20TimeZone=Mars":          "not a valid time zone",
	} {
		target, _, err := Parse("jdbc:postgresql://h/d?options="+text, nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = time.Unix(1e9, 0).In(target.Zone).Format("-07:00")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

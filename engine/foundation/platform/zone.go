package platform

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// ZoneName returns a name by which another machine can load the time zone of this process, or "" if there is none.
func ZoneName() string {
	link, _ := os.Readlink("/etc/localtime") // containers have a copy, or nothing
	text, _ := os.ReadFile("/etc/timezone")  // only some systems have it
	_, offset := time.Now().Zone()
	fixed := fmt.Sprintf("Etc/GMT%+d", -offset/3600)
	for _, name := range []string{time.Local.String(), link, strings.TrimSpace(string(text)), "UTC", fixed} {
		if _, below, isPath := strings.Cut(name, "zoneinfo/"); isPath {
			name = below
		}
		if name == "" || name == "Local" {
			continue
		}
		if zone, err := time.LoadLocation(name); err == nil && SameOffsets(zone, time.Local) {
			return name
		}
	}
	return ""
}

// SameOffsets reports whether two zones show the same time in each season of the coming year.
func SameOffsets(a, b *time.Location) bool {
	for months := 0; months < 12; months += 3 {
		at := time.Now().AddDate(0, months, 0)
		_, first := at.In(a).Zone()
		_, second := at.In(b).Zone()
		if first != second {
			return false
		}
	}
	return true
}

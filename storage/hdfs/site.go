package hdfs

import (
	"encoding/xml"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// readSite reads a directory with core-site.xml and hdfs-site.xml, or a file and the core-site.xml
// next to it.
func readSite(site string) (map[string]string, error) {
	info, err := os.Stat(site)
	if err != nil {
		return nil, err
	}
	files := []string{filepath.Join(filepath.Dir(site), "core-site.xml"), site}
	if info.IsDir() {
		files = []string{filepath.Join(site, "core-site.xml"), filepath.Join(site, "hdfs-site.xml")}
	}
	return mergeSites(files)
}

// SiteFiles returns the files that ReadSites reads: the *-site.xml files of a directory in the order of their names, or else path itself.
func SiteFiles(path string) ([]string, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []string{path}, err
	}
	entries, err := os.ReadDir(path)
	var files []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), "-site.xml") {
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	return files, err
}

// ReadSites returns the properties of a Hadoop configuration file, or of all *-site.xml files of a directory. Later files override earlier ones.
func ReadSites(path string) (map[string]string, error) {
	files, err := SiteFiles(path)
	if err != nil {
		return nil, err
	}
	return mergeSites(files)
}

// mergeSites reads those of the files that exist.
func mergeSites(files []string) (map[string]string, error) {
	conf := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		var site struct {
			Property []struct {
				Name  string `xml:"name"`
				Value string `xml:"value"`
			} `xml:"property"`
		}
		if err := xml.Unmarshal(text, &site); err != nil {
			return nil, &fs.PathError{Op: "read", Path: file, Err: err}
		}
		for _, p := range site.Property {
			conf[strings.TrimSpace(p.Name)] = strings.TrimSpace(p.Value)
		}
	}
	return conf, nil
}

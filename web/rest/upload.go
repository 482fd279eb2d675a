package rest

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"path/filepath"
	"strings"

	"seikan/engine/jobfile/conf"
)

// fileField is the field of the form with the job file.
const fileField = "config_file"

// SubmitUpload runs the job file that a form uploads. The file stays in memory, and its name only says which format it has.
func (a *API) SubmitUpload(c *Call) error {
	query, err := c.query()
	if err != nil {
		return err
	}
	r, err := readParams(query.Get)
	if err != nil {
		return err
	}
	kind, params, err := mime.ParseMediaType(c.Request().Header.Get("Content-Type"))
	if err != nil || kind != "multipart/form-data" || params["boundary"] == "" {
		return bad("expected a form (multipart/form-data) with the job file in the field %s, as curl -F %s=@job.conf sends it", fileField, fileField)
	}
	body, err := a.body(c)
	if err != nil {
		return err
	}
	name, text, err := uploaded(body, params["boundary"])
	if err != nil {
		return err
	}
	format, err := formatOfFile(name)
	if err != nil {
		return err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return bad("the file in the field %s is empty", fileField)
	}
	if format == JSON {
		if _, err := parseJSON("body", text, conf.Object); err != nil {
			return err
		}
	}
	out, err := a.submit(c.ctx(), text, format, r)
	if err != nil {
		return err
	}
	return c.json(out)
}

// uploaded finds the job file in a form.
func uploaded(body []byte, boundary string) (name string, text []byte, err error) {
	form := multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := form.NextRawPart()
		switch {
		case errors.Is(err, io.EOF):
			return "", nil, bad("the form has no file in the field %s", fileField)
		case err != nil:
			return "", nil, bad("the form cannot be read: %v", err)
		case part.FormName() != fileField:
			continue
		}
		if text, err = io.ReadAll(part); err != nil {
			return "", nil, bad("the form cannot be read: %v", err)
		}
		return part.FileName(), text, nil
	}
}

// formatOfFile returns the format of a job file by the end of its name.
func formatOfFile(name string) (Format, error) {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".json":
		return JSON, nil
	case ".conf", ".config", ".hocon":
		return HOCON, nil
	case ".sql":
		return SQL, nil
	}
	return "", bad("the file's name is %q: expected one that ends in .json, .conf, .config or .sql", clip(name))
}

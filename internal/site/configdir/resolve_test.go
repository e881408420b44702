package configdir

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

// writeSite creates a directory from pairs of a name and a text.
func writeSite(t *testing.T, pairs ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i := 0; i < len(pairs); i += 2 {
		path := filepath.Join(dir, pairs[i])
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(pairs[i+1]), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// load returns the merged files of a directory followed by the warnings, or else the error.
func load(t *testing.T, path string, prune bool) string {
	t.Helper()
	var warnings, out strings.Builder
	warn := func(w string) { fmt.Fprintln(&warnings, "Warning:", w) }
	r := Resolver{StoredUnit: func(_ context.Context, id futago.JobID) (futago.JobUnit, error) {
		return futago.JobUnit{Variables: []futago.JobVariable{{Name: "STORED", Type: futago.JobTypeSecret}}}, nil
	}}
	sources, err := readFiles(path, prune, warn)
	if err != nil {
		return "error: " + err.Error()
	}
	files, err := r.merge(t.Context(), sources, warn)
	if err != nil {
		return "error: " + err.Error()
	}
	for _, name := range standardFiles() {
		out.Write(files[name])
	}
	return out.String() + warnings.String()
}

func TestLoad(t *testing.T) {
	t.Setenv("PW", `s3"cret`)
	t.Setenv("TOKEN", "t0ken")
	t.Setenv("SPLIT", "first&second")
	t.Setenv("EMPTY", "")
	job := func(run string) string { return "{id: u, jobs: [{id: j, run: " + run + "}]}" }
	monitor := func(http string) string { return "{name: m, http: {" + http + "}}" }
	trigger := func(variable string) string {
		return "{name: t, start: {unit: u, variables: {" + variable + ": {env: TOKEN}}}}"
	}
	for name, c := range map[string]struct{ files, want []string }{
		"field":           {[]string{"monitors.yaml", monitor("password: {env: PW}")}, []string{`"password":"s3\"cret"`}},
		"node":            {[]string{"repository.yaml", "nodes: [{id: n, ssh: {password: {env: PW}}}]"}, []string{`"password":"s3\"cret"`}},
		"community":       {[]string{"intake.yaml", "communities: [{env: TOKEN}]"}, []string{`["t0ken"]`}},
		"saved file":      {[]string{"monitors/m.yaml", monitor("password: {file: pw}"), "monitors/pw", "\ufeff a\r\nb \r\n"}, []string{`"password":" a\nb "`}},
		"several masks":   {[]string{"monitors.yaml", monitor(`url: {env: [TOKEN, TOKEN], in: "http://u:********@h/?token=********"}`)}, []string{"http://u:t0ken@h/?token=t0ken"}},
		"named env":       {[]string{"jobs.yaml", job("{env: {env: plain, file: plain, DB_PASSWORD: {env: TOKEN}}}")}, []string{`{"DB_PASSWORD":"t0ken","env":"plain","file":"plain"}`}},
		"stored variable": {[]string{"triggers.yaml", trigger("STORED")}, []string{`"STORED":"t0ken"`}},
		"new variable":    {[]string{"triggers.yaml", trigger("NEW"), "jobs.yaml", "{id: u, variables: [{name: NEW, type: secret, ask: q}]}"}, []string{`"NEW":"t0ken"`}},
		"Shift_JIS":       {[]string{"monitors.yaml", monitor("contains: \x93\x8c\x8b\x9e, password: ascii")}, []string{"password"}},

		"guessed secret": {[]string{"monitors.yaml", monitor("password: \x93\x8c\x8b\x9e-2027")}, []string{"error", "password: the encoding of a secret is not guessed"}},
		"all missing": {
			[]string{"monitors.yaml", monitor("password: {env: UNSET_IN_TEST},\n proxy_password: {env: EMPTY}"), "intake.yaml", "communities: [{file: none}, {file: large}]", "large", strings.Repeat("x", maxSecretBytes+1)},
			[]string{"line 1: the environment variable UNSET_IN_TEST is not set", "line 2: the environment variable EMPTY is empty", "none: no such file", "large exceeds the limit"},
		},
		"not a secret":    {[]string{"monitors.yaml", "{name: m, description: {env: PW}}"}, []string{"in clear", "m.description"}},
		"ordinary env":    {[]string{"jobs.yaml", job("{env: {MODE: {env: TOKEN}}}")}, []string{"in clear", "run.env.MODE"}},
		"partly sealed":   {[]string{"monitors.yaml", monitor(`url: {env: SPLIT, in: "http://h/?token=********"}`)}, []string{"in clear"}},
		"plain variable":  {[]string{"triggers.yaml", trigger("DAY")}, []string{"in clear", "variables.DAY"}},
		"both sources":    {[]string{"monitors.yaml", monitor("password: {env: PW, file: pw}")}, []string{"either env or file"}},
		"no mask":         {[]string{"monitors.yaml", monitor("password: {env: PW, in: text}")}, []string{"one name for each mask"}},
		"nested":          {[]string{"monitors.yaml", monitor("password: {file: {env: PW}}")}, []string{"error: monitors.yaml: line 1"}},
		"placeholder":     {[]string{"monitors.yaml", monitor(`headers: {Authorization: "Bearer ${CHAT}"}`)}, []string{"error:", "m.http.headers.Authorization: ${CHAT} would be stored", "{env: CHAT}"}},
		"padded file":     {[]string{"monitors/m.yaml", monitor("password: {file: pw}"), "monitors/pw", "secret \n"}, []string{"Warning:", "are part of the secret"}},
		"split kind":      {[]string{"monitors.yml", "name: a", "monitors/web/b.yaml", "name: b"}, []string{`"name":"a"`, `"name":"b"`}},
		"split nodes":     {[]string{"repository/a.yaml", "nodes: [{id: a}]", "repository/b.yaml", "nodes: [{id: b}]"}, []string{`"id":"a"`, `"id":"b"`}},
		"in two files":    {[]string{"monitors.yaml", "name: a", "monitors/b.yaml", "name: a"}, []string{`the name "a" is also defined in`}},
		"error in a part": {[]string{"monitors.yaml", "name: a", "monitors/b.yaml", "\nnam: a"}, []string{"error: monitors/b.yaml: line 2"}},
	} {
		got := load(t, writeSite(t, c.files...), false)
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %s in %s", name, want, got)
			}
		}
	}
	if strings.Contains(load(t, writeSite(t, "jobs.yaml", job(`{command: "echo ${HOME}"}`)), false), "error") {
		t.Error("a shell variable in a command was refused")
	}
}

func TestOneFileDoesNotPruneTheOthers(t *testing.T) {
	dir := writeSite(t, "monitors.yaml", "name: a", "monitors/web.yaml", "name: b")
	for _, name := range []string{"monitors.yaml", "monitors/web.yaml"} {
		path := filepath.Join(dir, name)
		kept, pruned := load(t, path, false), load(t, path, true)
		if !strings.HasPrefix(kept, "name:") || !strings.Contains(pruned, "--prune would remove") {
			t.Errorf("%s: got %s, and with --prune %s", name, kept, pruned)
		}
	}
}

func TestHideError(t *testing.T) {
	const secret = "https://example.com/hooks/\"0123456789"
	r := Resolver{values: []string{secret, "Bearer t0ken"}}
	err := r.HideError(futago.Errorf(futago.CodeInvalid, "%s, %q, %.30s and t0ken", secret, secret, secret))
	if err.Error() != `********, "********", ******** and ********` || futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("got %v with the code %s", err, futago.CodeOf(err))
	}
}

func TestExportedReferencesAreRead(t *testing.T) {
	s := section{kinds.JobUnits, kinds.JobUnits.Describe()}
	objects, err := s.parse([]byte(`
id: u
jobs:
- {id: a-b, run: {command: "echo ********", env: {DB: "postgres://u:********@h/d?password=********&x=\\"}}}
- {id: c-d, run: {env: {API_TOKEN: "********"}}}
- {id: c_d, run: {env: {API_TOKEN: "********"}}}`))
	if err != nil {
		t.Fatal(err)
	}
	w, files := newReferenceWriter(), map[string]*bytes.Buffer{"": {}}
	if err := errors.Join(w.markObjects(s, objects), yamljson.Write(files[""], docsOf(objects))); err != nil {
		t.Fatal(err)
	}
	for i, v := range w.finish(files, t.TempDir()) {
		t.Setenv(v.Env, fmt.Sprint("value", i))
	}
	got := load(t, writeSite(t, "jobs.yaml", files[""].String()), false)
	for _, want := range []string{"echo ********", `postgres://u:value0@h/d?password=value1`, `"value2"`, `"value3"`} {
		if !strings.Contains(got, want) {
			t.Errorf("want %s in %s, read from\n%s", want, got, files[""])
		}
	}
}

package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/errplace"
)

// maxDraft bounds a request of the editor, in bytes.
const maxDraft = 4 << 20

func (c *console) editorPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	if err := requireOperator(who); err != nil {
		return err
	}
	unit := typed(r.URL.Query().Get("unit"))
	c.render(w, http.StatusOK, "editor", page{Title: "Job editor", Name: unit, Nav: "/jobs", Caller: who, Body: unit})
	return nil
}

// unitDraft is the editor's unit, as its form or as its YAML has it.
type unitDraft struct {
	Unit json.RawMessage `json:"unit"`
	YAML string          `json:"yaml"`
	// Before, if set, is the YAML to compare it with.
	Before *string `json:"before"`
}

// unitPreview has no Unit if the draft cannot be read.
type unitPreview struct {
	Unit    *futago.JobUnit `json:"unit,omitempty"`
	YAML    string          `json:"yaml"`
	Graph   string          `json:"graph"`
	Diff    string          `json:"diff"`
	Problem *draftProblem   `json:"problem,omitempty"`
}

type draftProblem struct {
	Text  string       `json:"text"`
	Job   futago.JobID `json:"job,omitempty"`
	Field string       `json:"field,omitempty"`
	Line  int          `json:"line,omitempty"`
}

// problemOf separates an error from its place, which the editor shows as a link.
func problemOf(err error) *draftProblem {
	p := &draftProblem{Job: errplace.JobOf(err), Field: errplace.FieldOf(err), Line: errplace.LineOf(err)}
	p.Text = strings.TrimPrefix(err.Error(), errplace.JobPrefix(p.Job))
	p.Text = strings.TrimPrefix(p.Text, "line "+strconv.Itoa(p.Line)+": ")
	return p
}

func yamlOf[T any](v T) (string, error) {
	var b bytes.Buffer
	err := yamljson.Write(&b, []T{v})
	return b.String(), err
}

// preview returns as much as can be shown of a draft, and the first thing that is wrong with it.
func (d unitDraft) preview() (p unitPreview, err error) {
	p.YAML = d.YAML
	if d.Unit != nil {
		if p.YAML, err = yamlOf(d.Unit); err != nil {
			return p, err
		}
	}
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(p.YAML))
	if err != nil {
		return p, err
	}
	u.Revision, p.Unit = 0, &u
	p.YAML, err = yamlOf(u)
	if d.Before != nil {
		_, p.Diff, _ = strings.Cut(string(diff.Diff("a", []byte(*d.Before), "b", []byte(p.YAML))), "+++ b\n")
	}
	if u.ID == "" { // the editor asks for it in its own words, and the jobs can be checked meanwhile
		named := u
		named.ID = "unnamed-unit"
		return p, cmp.Or(err, named.Validate())
	}
	return p, cmp.Or(err, u.Validate())
}

// previewUnit converts, checks and draws a draft. It reads and changes nothing.
func (c *console) previewUnit(w http.ResponseWriter, r *http.Request, who Caller) error {
	if err := requireOperator(who); err != nil {
		return err
	}
	var d unitDraft
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(formTimeout)) // a test's recorder has none
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, maxDraft)).Decode(&d) != nil {
		return writeJSON(w, unitPreview{Problem: problemOf(futago.Errorf(futago.CodeInvalid, "the unit is too large for the editor").WithAction("use futago jobs set"))})
	}
	p, err := d.preview()
	if err != nil {
		p.Problem = problemOf(err)
	}
	if p.Unit != nil {
		t := templatesOf("editor")
		if w.Header().Get(languageHeader) == "ja" {
			t = japanese().templates(t)
		}
		var html strings.Builder
		if err := t.ExecuteTemplate(&html, "job-maps", jobMaps(&p.Unit.Job, func(futago.JobID) boxLook { return boxLook{Link: "#fields"} })); err != nil {
			return err
		}
		p.Graph = html.String()
	}
	return writeJSON(w, p)
}

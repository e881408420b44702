package httpapi

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/download"
)

// ProblemTrailer tells, behind an answer that was given up midway, why: a problem
// document as JSON. Only clients that send TE: trailers get it. For others the
// connection breaks off, so that nobody takes a part for the whole.
const ProblemTrailer = "Futago-Problem"

// gzipAnswer describes a download in the document.
func gzipAnswer(what string) map[string]*huma.Response {
	return map[string]*huma.Response{"200": {
		Description: what, Content: map[string]*huma.MediaType{"application/gzip": {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}},
	}}
}

// download answers with a file that is made while it is sent. Make calls begin
// once, when it is sure that there will be one; its error before that is the answer.
func (a *API) download(make func(ctx context.Context, begin func(ctx context.Context, name string) io.Writer) error) *streamOutput {
	return &streamOutput{Body: func(hc huma.Context) {
		r, w := humachi.Unwrap(hc)
		if r.Method == http.MethodHead {
			w.Header().Set("Content-Type", "application/gzip")
			return
		}
		d := download.New(w)
		err := func() error {
			defer d.Stop()
			return make(r.Context(), d.Begin)
		}()
		switch {
		case err == nil:
		case !d.Begun():
			writeProblem(w, r, a.problem(r.Context(), err))
		case strings.Contains(r.Header.Get("TE"), "trailers"):
			if b, err := json.Marshal(a.problem(r.Context(), err)); err == nil {
				w.Header().Set(http.TrailerPrefix+ProblemTrailer, string(b))
			}
		default:
			panic(http.ErrAbortHandler)
		}
	}}
}

package httpapi

import (
	"context"
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
)

// ProblemTrailer tells, behind an answer that was given up midway, why: a problem
// document as JSON. Only clients that send TE: trailers get it. For others the
// connection breaks off, so that nobody takes a part for the whole.
const ProblemTrailer = "Futago-Problem"

// Bounds of a download. While a backup is read, the database keeps all that is
// written, so a reader that stands still is not waited for.
const (
	downloadStall = 10 * time.Second // to take what is written at once
	downloadGrace = time.Second      // of that, once the download is given up
)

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
		d := &downloader{w: w, rc: http.NewResponseController(w)}
		err := func() error {
			defer d.stop()
			return make(r.Context(), d.begin)
		}()
		switch {
		case err == nil:
		case !d.begun:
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

// downloader is the way of one file to the client.
type downloader struct {
	w     http.ResponseWriter
	rc    *http.ResponseController
	ctx   context.Context //nolint:containedctx // of the making of this file
	begun bool
	done  func()
}

func (d *downloader) begin(ctx context.Context, name string) io.Writer {
	h := d.w.Header()
	h.Set("Content-Type", "application/gzip")
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	d.begun, d.ctx = true, ctx
	shortened := make(chan struct{})
	stop := context.AfterFunc(ctx, func() { d.within(downloadGrace); close(shortened) })
	d.done = func() {
		if !stop() {
			<-shortened // HTTP/2 panics if the writer is used after the handler has returned
		}
	}
	return d
}

// Write implements [io.Writer].
func (d *downloader) Write(p []byte) (int, error) {
	if d.ctx.Err() != nil {
		return 0, context.Cause(d.ctx)
	}
	d.within(downloadStall)
	return d.w.Write(p)
}

func (d *downloader) within(t time.Duration) {
	_ = d.rc.SetWriteDeadline(time.Now().Add(t)) // a recorder of a test has none
}

// stop leaves time for what the server itself still has to send.
func (d *downloader) stop() {
	if d.begun {
		d.done()
		d.within(downloadStall)
	}
}

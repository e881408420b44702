// Package download sends a file that is produced while it is sent.
package download

import (
	"context"
	"io"
	"mime"
	"net/http"
	"time"
)

// Bounds of a download. While a backup is read, the database keeps all that is
// written, so a reader that stands still is not waited for.
const (
	downloadStall = 10 * time.Second // to take what is written at once
	downloadGrace = time.Second      // of that, once the download is given up
)

// Writer is the way of one file to the client.
type Writer struct {
	w     http.ResponseWriter
	rc    *http.ResponseController
	ctx   context.Context //nolint:containedctx // of the making of this file
	begun bool
	done  func()
}

// New returns a Writer that has sent nothing yet.
func New(w http.ResponseWriter) *Writer { return &Writer{w: w, rc: http.NewResponseController(w)} }

// Begun reports whether the response is the file's.
func (d *Writer) Begun() bool { return d.begun }

// Begin sets the file's headers. Writes fail once ctx is done.
func (d *Writer) Begin(ctx context.Context, name string) io.Writer {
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
func (d *Writer) Write(p []byte) (int, error) {
	if d.ctx.Err() != nil {
		return 0, context.Cause(d.ctx)
	}
	d.within(downloadStall)
	return d.w.Write(p)
}

func (d *Writer) within(t time.Duration) {
	_ = d.rc.SetWriteDeadline(time.Now().Add(t)) // a recorder of a test has none
}

// Stop leaves time for what the server itself still has to send.
func (d *Writer) Stop() {
	if d.begun {
		d.done()
		d.within(downloadStall)
	}
}

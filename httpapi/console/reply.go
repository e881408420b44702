package console

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
)

// minCompressed is the size from which a reply is worth compressing.
const minCompressed = 1 << 10

var compressors sync.Pool

// compressible marks the writer of a client that accepts gzip.
type compressible struct{ http.ResponseWriter }

// Unwrap serves [http.ResponseController].
func (w compressible) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// compress writes all of a stream to a compressor whose output is in memory, which cannot fail.
func compress(z *gzip.Writer, body []byte) {
	_, _ = z.Write(body)
	_ = z.Close()
}

// sendBody writes a complete reply.
func sendBody(w http.ResponseWriter, status int, contentType string, body []byte) {
	h := w.Header()
	if _, ok := w.(compressible); ok && len(body) >= minCompressed {
		z, pooled := compressors.Get().(*gzip.Writer)
		if !pooled {
			z, _ = gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
		}
		var packed bytes.Buffer
		z.Reset(&packed)
		compress(z, body)
		compressors.Put(z)
		body = packed.Bytes()
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Type", contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body) // the client may be gone
}

func writeJSON[T any](w http.ResponseWriter, v T) error {
	body, err := json.Marshal(v)
	if err == nil {
		sendBody(w, http.StatusOK, "application/json", body)
	}
	return err
}

// Package encoding has the content coding of replies.
package encoding

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strings"
)

// AcceptsGzip reports whether a client does.
func AcceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		if name, weight, weighted := strings.Cut(strings.ReplaceAll(coding, " ", ""), ";q="); name == "gzip" {
			return !weighted || strings.Trim(weight, "0.") != ""
		}
	}
	return false
}

// Gzip compresses a body that is sent many times.
func Gzip(body []byte) []byte {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(body) // a buffer never fails
	_ = z.Close()
	return packed.Bytes()
}

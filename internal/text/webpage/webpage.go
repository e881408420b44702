// Package webpage reads the body of an HTTP response as a browser does.
package webpage

import (
	"bufio"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	htmlcharset "golang.org/x/net/html/charset"

	"github.com/futago/futago/internal/text/charset"
)

// Options are what a monitor adds to the request of a probe.
type Options struct {
	// TLS replaces the probe's own settings.
	TLS   *tls.Config
	Proxy *url.URL
	// Follow allows redirects to other hosts.
	Follow bool
	// NoRedirects makes each redirect a failure, unless its status is listed as healthy.
	NoRedirects bool
	// Text asks for [Page.Text].
	Text bool
	// Drain is how many bytes are read and discarded after the part that is kept, to see
	// whether the body is complete.
	Drain int64
}

// Page is the last response of a request.
type Page struct {
	// Type is the header Content-Type.
	Type string
	Text string
	// Guessed is the character set that Text was read as, if the page is not UTF-8 and declares no other.
	Guessed string
	// Partial says that the body is longer than the part that was kept, and Unfinished that
	// its end was not read.
	Partial, Unfinished bool
}

// ErrEncoding is for a body that may be intact, but that this package cannot decode.
var ErrEncoding = errors.New("unsupported encoding")

// Decompress undoes a Content-Encoding. Servers may use one that was not asked for.
func Decompress(body io.Reader, encodings []string) (_ io.Reader, err error) {
	for _, name := range slices.Backward(strings.Split(strings.ToLower(strings.Join(encodings, ",")), ",")) {
		name = strings.TrimSpace(name)
		switch name {
		case "br", "zstd", "compress", "x-compress", "dcb", "dcz":
			return body, fmt.Errorf("%w %q", ErrEncoding, name)
		case "gzip", "x-gzip", "deflate":
			if body, err = inflate(bufio.NewReader(body), name); err != nil {
				return nil, err
			}
		default: // browsers ignore names that are not encodings, such as "none" or "utf-8"
		}
	}
	return body, nil
}

func inflate(body *bufio.Reader, name string) (io.Reader, error) {
	switch head, err := body.Peek(2); {
	case len(head) == 0 && errors.Is(err, io.EOF): // as for HEAD
		return body, nil
	case err != nil:
		return nil, err
	case name != "deflate":
		return gzip.NewReader(body)
	case head[0]&15 == 8 && (int(head[0])<<8|int(head[1]))%31 == 0:
		return zlib.NewReader(body)
	}
	return flate.NewReader(body), nil
}

// Decode sets the page's text from its body. Its Content-Type or a meta element declares its character set.
func (p *Page) Decode(body []byte) error {
	_, name, certain := htmlcharset.DetermineEncoding(body, p.Type)
	if name == "replacement" {
		return fmt.Errorf("%w in %q", ErrEncoding, p.Type)
	}
	// Those two are the defaults of the standard and of many servers, so they say little.
	isDefault := name == "windows-1252" && !certain || name == charset.UTF8
	if isDefault {
		p.Guessed = charset.Guessed(body)
		name = p.Guessed
	}
	p.Text = charset.Document(body, name)
	return nil
}

// MayHide reports whether a pattern has characters that the page could not have, as it was read.
func (p *Page) MayHide(pattern string) bool {
	return p.Guessed != "" && !charset.CanEncode(p.Guessed, pattern)
}

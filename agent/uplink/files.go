package uplink

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago/internal/futago"
)

// partTimeout is how long a part of a file may take: [futago.MaxFilePart] over 100 kbit/s.
const partTimeout = 6 * time.Minute

// Put brings a part of a file to the managers, and repeats that like [Uplink.Send]; but when
// they have no room for it, it returns. again is told of each try in vain.
func (u *Uplink) Put(ctx context.Context, path string, data []byte, again func(error)) error {
	return u.part(ctx, &request{method: http.MethodPut, path: path, body: data, kind: "application/octet-stream", within: partTimeout}, again)
}

// Get fetches a part into buf, in the same manner. It must fit.
func (u *Uplink) Get(ctx context.Context, path string, buf []byte, again func(error)) (n int, err error) {
	err = u.part(ctx, &request{method: http.MethodGet, path: path, within: partTimeout, read: func(answer io.Reader) (err error) {
		// io.ReadFull does not tell a short part from one that broke off.
		for n = 0; err == nil && n < len(buf); {
			var more int
			more, err = answer.Read(buf[n:])
			n += more
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}}, again)
	return n, err
}

func (u *Uplink) part(ctx context.Context, r *request, again func(error)) error {
	return u.Repeat(ctx, func() error { return u.try(ctx, r) }, func(err error) bool {
		if !Passing(err) || futago.CodeOf(err) == futago.CodeStorageFull {
			return false
		}
		again(err)
		return true
	})
}

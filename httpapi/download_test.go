package httpapi_test

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const backupPath = "/api/v1/backup"

// clientOf is the product's own client with a role's token.
func (s *server) clientOf(t *testing.T, role futago.Role) *client.Client {
	t.Helper()
	c, err := client.New(client.Config{
		Addresses: []string{"127.0.0.1:1", s.URL}, Token: s.tokens[role],
		CA: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func (s *server) download(t *testing.T, header http.Header) ([]byte, error) {
	t.Helper()
	body, err := s.clientOf(t, futago.RoleAdmin).Download(t.Context(), backupPath, header)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(body)
}

func TestDownload(t *testing.T) {
	s := newServer(t)
	part := bytes.Repeat([]byte("part"), 1<<20)
	for name, c := range map[string]struct {
		make func(ctx context.Context, w io.Writer) error
		want futago.Code
	}{
		"whole": {func(_ context.Context, w io.Writer) error { _, err := w.Write(part); return err }, ""},
		"given up": {func(_ context.Context, w io.Writer) error {
			_, err := w.Write(part)
			return errors.Join(err, futago.Errorf(futago.CodeStorageFull, "no space").WithAction("free space"))
		}, futago.CodeStorageFull},
		"ended": {func(ctx context.Context, w io.Writer) error {
			for {
				if _, err := w.Write(part); err != nil {
					return err
				}
			}
		}, futago.CodeUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			s.fake.backup = func(ctx context.Context, passphrase string, begin func(context.Context, string) io.Writer) error {
				if passphrase != "合言葉 of twelve" {
					t.Errorf("passphrase %q", passphrase)
				}
				ctx, cancel := context.WithCancelCause(ctx)
				defer cancel(nil)
				w := begin(ctx, "x.tar.gz")
				if c.want == futago.CodeUnavailable {
					cancel(futago.Errorf(c.want, "shutting down"))
				}
				return c.make(ctx, w)
			}
			got, err := s.download(t, http.Header{"Futago-Passphrase": {"合言葉 of twelve"}})
			if futago.CodeOf(err) != c.want || c.want == "" && !bytes.Equal(got, part) {
				t.Errorf("got %d bytes, %v", len(got), err)
			}
			if c.want == futago.CodeStorageFull && !strings.Contains(err.Error(), "free space") {
				t.Errorf("what to do is missing: %v", err)
			}
			// Other clients must not take a part for the whole.
			a, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+backupPath, http.NoBody)
			if err != nil {
				t.Fatal(err)
			}
			a.Header.Set("Authorization", "Bearer "+s.tokens[futago.RoleAdmin])
			a.Header.Set("Futago-Passphrase", "合言葉 of twelve")
			res, err := s.Client().Do(a)
			if err != nil {
				if c.want == "" {
					t.Error(err)
				}
				return // broken off before the first byte
			}
			defer res.Body.Close()
			if _, err := io.ReadAll(res.Body); (err != nil) != (c.want != "") {
				t.Errorf("another client got the error %v", err)
			}
			if got := res.Header.Get("Content-Disposition"); got != "attachment; filename=x.tar.gz" {
				t.Errorf("disposition %q", got)
			}
		})
	}
}

func TestDownload_Refused(t *testing.T) {
	s := newServer(t)
	s.fake.backup = func(context.Context, string, func(context.Context, string) io.Writer) error {
		return futago.Errorf(futago.CodeConflict, "one is being made already")
	}
	if _, err := s.download(t, nil); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("got %v", err)
	}
	_, err := s.clientOf(t, futago.RoleOperator).Download(t.Context(), backupPath, nil)
	if futago.CodeOf(err) != futago.CodeForbidden {
		t.Errorf("an operator got %v", err)
	}
	s.Close()
	if _, err := s.download(t, nil); futago.CodeOf(err) != futago.CodeUnavailable {
		t.Errorf("nobody answered: %v", err)
	}
}

package manager_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
)

func (s *site) rest(at futago.MemberID, want int, method, path, body string, headers ...string) (string, http.Header) {
	s.t.Helper()
	return s.http(at, want, method, "/api/v1"+path, body, headers...)
}

// http sends a request to a manager's socket and checks the status of the reply.
func (s *site) http(at futago.MemberID, want int, method, path, body string, headers ...string) (string, http.Header) {
	s.t.Helper()
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(s.dir(at), manager.SocketName))
	}}}
	req, err := http.NewRequestWithContext(s.t.Context(), method, "http://local"+path, strings.NewReader(body))
	s.must(err)
	for h := range slices.Chunk(headers, 2) {
		req.Header.Set(h[0], h[1])
	}
	res, err := c.Do(req)
	s.must(err)
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	s.must(err)
	if res.StatusCode != want {
		s.t.Errorf("%s %s: got %d %s, want %d", method, path, res.StatusCode, b, want)
	}
	return string(b), res.Header
}

func TestDeclaredKind(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	doc := func(name, zone string) string {
		return fmt.Sprintf(`{"name":%q,"time_zone":%q,"rules":[]}`, name, zone)
	}

	s.rest(at, 200, "PUT", "/calendars/x?dry_run=true", doc("x", "UTC"))
	s.rest(at, 422, "POST", "/calendars", "["+doc("x", "UTC")+","+doc("y", "Mars/Olympus")+"]")
	s.rest(at, 404, "GET", "/calendars/x", "")

	_, h := s.rest(at, 200, "PUT", "/calendars/x", doc("x", "UTC"), "If-None-Match", "*")
	s.rest(at, 412, "PUT", "/calendars/x", doc("x", "UTC"), "If-None-Match", "*")
	key := newKey()
	for range 2 { // a retry gets the first reply
		s.rest(at, 200, "PUT", "/calendars/x", doc("x", "Asia/Tokyo"), "If-Match", h.Get("ETag"), "Idempotency-Key", key)
	}
	s.rest(at, 412, "DELETE", "/calendars/x", "", "If-Match", h.Get("ETag"))
	_, h = s.rest(at, 200, "GET", "/calendars/x", "")
	s.rest(at, 422, "DELETE", "/calendars/x", "", "If-Match", h.Get("ETag"), "Idempotency-Key", key)
	key = newKey()
	for range 2 {
		s.rest(at, 204, "DELETE", "/calendars/x", "", "If-Match", h.Get("ETag"), "Idempotency-Key", key)
	}

	var wg sync.WaitGroup
	for i := range 10 { // concurrent changes through both managers all succeed
		name := fmt.Sprint("c", i)
		wg.Go(func() {
			s.rest([]futago.MemberID{at, at.Peer()}[i%2], 200, "PUT", "/calendars/"+name, doc(name, "UTC"))
		})
	}
	wg.Wait()
	at = s.leader(at)
	page, h := s.rest(at, 200, "GET", "/calendars?after=c1&limit=4", "")
	if strings.Count(page, `"name"`) != 4 || h.Get("Link") != `</api/v1/calendars?after=c5&limit=4>; rel="next"` {
		t.Errorf("got %s with link %s", page, h.Get("Link"))
	}
	page, h = s.rest(at, 200, "GET", "/calendars?after=c5&limit=4", "")
	if strings.Count(page, `"name"`) != 4 || h.Get("Link") != "" {
		t.Errorf("the last page is %s with link %s", page, h.Get("Link"))
	}
}

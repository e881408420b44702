package http_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/internal/futago"
	probe "github.com/futago/futago/probes/http"
	"github.com/futago/futago/probes/probetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is for a busy machine; hung is how long a look at a silent server takes.
const (
	patience = 20 * time.Second
	hung     = 300 * time.Millisecond
)

func look(t testing.TB, p probe.Probe, within time.Duration) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	return p.Look(ctx)
}

func expect(t testing.TB, err error, stage probe.Stage, words ...string) {
	t.Helper()
	probetest.Expect(t, err, futago.CodeUnavailable, words...)
	if f, ok := errors.AsType[*probe.Failure](err); !ok || f.Stage != stage {
		t.Errorf("failure %+v, want stage %s", f, stage)
	}
	t.Log(err)
}

func site(elsewhere string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/well", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "all is well") })
	mux.HandleFunc("/ill", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	mux.Handle("/moved", http.RedirectHandler("/well", http.StatusFound))
	mux.Handle("/elsewhere", http.RedirectHandler(elsewhere, http.StatusFound))
	mux.Handle("/circle", http.RedirectHandler("/circle", http.StatusFound))
	mux.HandleFunc("/long", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(bytes.Repeat([]byte("x"), probe.MaxText))
		_, _ = io.WriteString(w, "all is well")
	})
	mux.HandleFunc("/endless", func(w http.ResponseWriter, _ *http.Request) {
		for {
			if _, err := w.Write(make([]byte, 1<<16)); err != nil {
				return
			}
		}
	})
	return mux
}

func TestLook(t *testing.T) {
	asked := make(chan struct{}, 100)
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked <- struct{}{} }))
	defer other.Close()
	for _, kind := range []string{"http", "https"} {
		t.Run(kind, func(t *testing.T) {
			start := httptest.NewServer
			if kind == "https" {
				start = httptest.NewTLSServer
			}
			s := start(site(strings.Replace(other.URL, "127.0.0.1", "localhost", 1)))
			defer s.Close()
			s.Config.ErrorLog = nil
			for _, tc := range []struct {
				path, contains string
				stage          probe.Stage
				says           string
			}{
				{path: "/well"},
				{path: "/well", contains: "is well"},
				{path: "/moved", contains: "is well"},
				{path: "/elsewhere"},
				{path: "/circle", stage: probe.StageAnswer, says: "the redirects did not end"},
				{path: "/endless"},
				{path: "/well", contains: "is ill", stage: probe.StageText, says: `does not contain "is ill": status 200`},
				{path: "/long", contains: "is well", stage: probe.StageText, says: "does not contain"},
				{path: "/endless", contains: "is well", stage: probe.StageText, says: "does not contain"},
				{path: "/elsewhere", contains: "is well", stage: probe.StageAnswer, says: "was not followed: status 302"},
				{path: "/ill", stage: probe.StageStatus, says: "returned an error: status 503"},
				{path: "/none", stage: probe.StageStatus, says: "status 404"},
			} {
				err := look(t, probe.Probe{URL: s.URL + tc.path, Contains: tc.contains, Insecure: true}, patience)
				if tc.stage != "" {
					expect(t, err, tc.stage, s.URL+tc.path, tc.says)
				} else if err != nil {
					t.Errorf("%s: %v", tc.path, err)
				}
			}
			if kind == "https" {
				expect(t, look(t, probe.Probe{URL: s.URL + "/well"}, patience), probe.StageTLS, "the TLS handshake with", "certificate")
			}
		})
	}
	if len(asked) > 0 {
		t.Error("a server can have another one asked")
	}
}

// Listeners that are no web server, or one in a bad way.
func TestLook_Impostors(t *testing.T) {
	wait := func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<12)); _, _ = c.Read(make([]byte, 1)) }
	say := func(s string) func(net.Conn) {
		return func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<12)); _, _ = io.WriteString(c, s); wait(c) }
	}
	for name, tc := range map[string]struct {
		within time.Duration
		serve  func(net.Conn)
		says   string
	}{
		"silent":         {hung, wait, "accepts connections but did not answer within"},
		"garbage":        {patience, say("\x00\x01\x02\x03 garbage\r\n\r\n"), "sent an invalid response"},
		"endless header": {patience, say("HTTP/1.1 200 OK\r\nA: " + strings.Repeat("a", 1<<20)), "sent an invalid response"},
		"half a header":  {hung, say("HTTP/1.1 200 OK\r\nA: "), "did not answer within"},
		"slow text":      {hung, say("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nall"), "did not answer within"},
		"hangs up":       {patience, func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<12)) }, "sent an invalid response"},
	} {
		t.Run(name, func(t *testing.T) {
			err := look(t, probe.Probe{URL: "http://" + probetest.Listen(t, tc.serve).String(), Contains: "well"}, tc.within)
			expect(t, err, probe.StageAnswer, tc.says)
		})
	}
	t.Run("no encryption", func(t *testing.T) {
		expect(t, look(t, probe.Probe{URL: "https://" + probetest.Listen(t, say("HTTP/1.1 400 Bad\r\n\r\n")).String()}, patience), probe.StageTLS, "the TLS handshake with", "try http://")
		expect(t, look(t, probe.Probe{URL: "https://" + probetest.Listen(t, wait).String()}, hung), probe.StageTLS, "did not complete the TLS handshake within")
	})
}

func TestLook_NobodyThere(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // closed at once
	if err != nil {
		t.Fatal(err)
	}
	ln.Close()
	expect(t, look(t, probe.Probe{URL: "http://" + ln.Addr().String()}, patience), probe.StageConnect, "refuses connections; start the web server")
	expect(t, look(t, probe.Probe{URL: "http://futago.invalid/"}, patience), probe.StageName, "does not resolve")
	err = look(t, probe.Probe{URL: "http://me:secret@" + ln.Addr().String()}, patience)
	if strings.Contains(err.Error(), "secret") {
		t.Error("the password shows:", err)
	}
	for _, u := range []string{"", "x", "ftp://a/", "http://", "file:///etc/passwd"} {
		probetest.Expect(t, look(t, probe.Probe{URL: u}, patience), futago.CodeInvalid)
	}
}

// Whatever a server answers, the look ends in time.
func FuzzLook(f *testing.F) {
	f.Add([]byte("HTTP/1.1 200 OK\r\n\r\nwell"))
	f.Add([]byte("HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n"))
	f.Fuzz(func(t *testing.T, answer []byte) {
		p := probe.Probe{Contains: "well", URL: "http://" + probetest.Listen(t, func(c net.Conn) {
			_, _ = c.Read(make([]byte, 1<<12))
			_, _ = c.Write(answer)
		}).String()}
		if err := look(t, p, time.Second); err == nil && !bytes.Contains(answer, []byte("well")) {
			t.Error("it is well")
		}
	})
}

func BenchmarkLook(b *testing.B) {
	s := httptest.NewServer(site(""))
	defer s.Close()
	b.ReportAllocs()
	for b.Loop() {
		if err := look(b, probe.Probe{URL: s.URL + "/well", Contains: "well"}, patience); err != nil {
			b.Fatal(err)
		}
	}
}

package winrm

import (
	"bytes"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/run/winrm/winrmtest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func clientOf(t *testing.T, n futago.Node) *Client {
	c, err := New(&n, nil)
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %q", err, text)
	}
}

func TestCheck(t *testing.T) {
	type (
		server   = winrmtest.Server
		access   = futago.WinRMAccess
		settings = map[string]string
	)
	basic := func(_ *server, a *access) { a.Auth = "basic" }
	for _, c := range []struct {
		host      *server
		change    func(*server, *access)
		step, fix string // no fix means success
	}{
		{&server{}, nil, "wmi", ""},
		{&server{}, func(_ *server, a *access) { a.User = `CORP\Admin` }, "wmi", ""},
		{&server{TLS: true}, func(s *server, a *access) { a.Fingerprint = strings.ToUpper(fingerprint(s.HTTP.Certificate())) }, "wmi", ""},
		{&server{TLS: true, Settings: settings{"service/auth/Basic": "true"}}, func(s *server, a *access) {
			a.Auth, a.CA = "basic", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.HTTP.Certificate().Raw}))
		}, "wmi", ""},
		{&server{}, func(s *server, _ *access) { s.HTTP.Close() }, "listener", "winrm quickconfig"},
		{&server{}, func(_ *server, a *access) { a.TLS = true }, "listener", "-transport:https"},
		{&server{TLS: true}, nil, "certificate", "winrm.fingerprint"},
		{&server{TLS: true}, func(_ *server, a *access) { a.Fingerprint = strings.Repeat("0", 64) }, "certificate", "winrm.fingerprint"},
		{&server{}, basic, "scheme", `Auth\Basic`},
		{&server{Settings: settings{"service/auth/Negotiate": "false"}}, nil, "scheme", `Auth\Negotiate`},
		{&server{Settings: settings{"service/auth/Basic": "true"}}, basic, "encryption", "AllowUnencrypted"},
		{&server{}, func(_ *server, a *access) { a.Password = "wrong" }, "credentials", "winrm.password"},
		{&server{Filtered: true}, nil, "access", "LocalAccountTokenFilterPolicy"},
		{&server{Settings: settings{"winrs/MaxShellsPerUser": "0"}}, nil, "quota", "MaxShellsPerUser"},
	} {
		n := c.host.Start(t)
		if c.change != nil {
			c.change(c.host, n.WinRM)
		}
		findings := clientOf(t, n).Check(t.Context())
		if f := findings[len(findings)-1]; f.Step != c.step || f.OK != (c.fix == "") || !strings.Contains(f.Fix, c.fix) || c.host.Shells() > 0 {
			t.Errorf("got %+v and %d shells, want %s with %q", f, c.host.Shells(), c.step, c.fix)
		}
	}
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if f := clientOf(t, new(server).Start(t)).Check(expired)[0]; f.Step != "firewall" {
		t.Errorf("a connection timeout gave %+v", f)
	}
}

func TestConcurrentUploadsInSmallEnvelopes(t *testing.T) {
	host := &winrmtest.Server{Settings: map[string]string{"MaxEnvelopeSizekb": "32"}}
	content, sizes := bytes.Repeat([]byte{0, 1, 255}, 100_000), []int{0, 1, 48 << 10, 300_000}
	must(t, clientOf(t, host.Start(t)).WithShell(t.Context(), func(s Shell) error {
		var all errgroup.Group
		for _, n := range sizes {
			all.Go(func() error { return s.Upload(t.Context(), fmt.Sprint("表 ", n), bytes.NewReader(content[:n])) })
		}
		return all.Wait()
	}))
	for _, n := range sizes {
		if got, ok := host.Files()[fmt.Sprint("表 ", n)]; !ok || !bytes.Equal(got, content[:n]) {
			t.Errorf("%d of %d bytes arrived", len(got), n)
		}
	}
}

func TestQueryPages(t *testing.T) {
	host := &winrmtest.Server{Query: func(wql string) (rows []map[string]string) {
		for i := range map[string]int{"SELECT <some>": 450, "SELECT all": maxObjects + 1}[wql] {
			rows = append(rows, map[string]string{"N": fmt.Sprint(i)})
		}
		return rows
	}}
	c := clientOf(t, host.Start(t))
	objects, err := c.Query(t.Context(), "", "SELECT <some>")
	must(t, err)
	if len(objects) != 450 || objects[449][0].Value != "449" || host.Count("Pull") != 2 {
		t.Errorf("%d objects after %d pulls", len(objects), host.Count("Pull"))
	}
	_, err = c.Query(t.Context(), "", "SELECT all")
	wantError(t, err, "narrow the query")
	if host.Count("Release") != 1 {
		t.Error("the enumeration was not released")
	}
}

func TestShellIsDeletedAfterCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	host := &winrmtest.Server{Run: func(p *winrmtest.Process) uint32 {
		cancel()
		<-p.Killed
		return 0
	}}
	err := clientOf(t, host.Start(t)).WithShell(ctx, func(s Shell) error {
		_, err := s.Output(ctx, "pause", nil)
		return err
	})
	if err == nil || host.Shells() != 0 {
		t.Errorf("%v, %d shells", err, host.Shells())
	}
}

func handledBy(t *testing.T, auth string, h http.HandlerFunc) *Client {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	return clientOf(t, futago.Node{Addresses: []netip.Addr{at.Addr()}, WinRM: &futago.WinRMAccess{Port: at.Port(), User: "u", Auth: auth}})
}

func TestBadReplies(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\n\r\n"
	response := func(s string) string {
		return ok + "<Envelope><Body><ReceiveResponse>" + s + "</ReceiveResponse></Body></Envelope>"
	}
	for _, c := range [][2]string{
		{"", "did not reply in time"},
		{"SSH-2.0-OpenSSH\r\n", "not HTTP"},
		{"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n<a", "truncated"},
		{"HTTP/1.1 200 OK\r\nX: " + strings.Repeat("x", maxReply), "exceeds 512 KiB"},
		{"HTTP/1.1 302 Found\r\nLocation: /other\r\n\r\n", "status 302"},
		{ok + strings.Repeat("x", maxReply), "exceeds 512 KiB"},
		{ok + "<Envelope><Body>", "not valid XML"},
		{ok + strings.Repeat("<a>", 1000), "too deeply"},
		{ok + "<html/>", "not a SOAP envelope"},
		{response("<Stream>!</Stream>"), "base64"},
		{response(`<CommandState State="/Done"/>`), "no valid exit code"},
		{response(`<CommandState State="/Done"><ExitCode>-1073741819</ExitCode></CommandState>`), "3221225477 true <nil>"},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		client := handledBy(t, "basic", func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			conn, _, _ := http.NewResponseController(w).Hijack()
			defer conn.Close()
			fmt.Fprint(conn, c[0])
			if c[0] == "" {
				cancel()
				_, _ = io.Copy(io.Discard, conn)
			}
		})
		if got := fmt.Sprint((&Command{Shell: Shell{Client: client}}).Receive(ctx, io.Discard, io.Discard)); !strings.Contains(got, c[1]) {
			t.Errorf("%.40q: got %s, want %s", c[0], got, c[1])
		}
		cancel()
	}
}

func TestRepliesMustBeSealed(t *testing.T) {
	contentType, forged, _ := frame(newNTLMSealer([]byte("other")), []byte("<a/>"))
	for contentType, want := range map[string]string{soapType: "is not encrypted", contentType: "signature is wrong"} {
		conn, err := handledBy(t, "ntlm", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", contentType)
			_, _ = w.Write(forged)
		}).dial(t.Context())
		must(t, err)
		conn.sealer = newNTLMSealer([]byte("key"))
		_, err = conn.exchange(t.Context(), []byte("<a/>"))
		wantError(t, err, want)
		conn.close()
	}
}

func FuzzReply(f *testing.F) {
	f.Add([]byte(`<Fault><Code><Subcode><Value>w:x&#x1;</Value></Subcode></Code></Fault>`))
	f.Add([]byte(streamType + strings.Repeat("\x10", 24) + boundary))
	f.Fuzz(func(t *testing.T, b []byte) {
		root, _ := parse(fromUTF16(b))
		_, _ = flatten(root, ""), faultError(root.find("*"))
		kerberos := &kerberosSealer{}
		kerberos.key.KeyType, kerberos.key.KeyValue = 18, make([]byte, 32)
		for _, s := range []sealer{newNTLMSealer(nil), kerberos} {
			if _, err := unframe(s, b); err == nil {
				t.Error("a forged message was accepted")
			}
		}
	})
}

func TestUploadToBusyHost(t *testing.T) {
	var sends atomic.Int32
	host := &winrmtest.Server{Busy: func(action string) bool { return action == "Send" && sends.Add(1) == 1 }}
	must(t, clientOf(t, host.Start(t)).WithShell(t.Context(), func(s Shell) error { return s.UploadText(t.Context(), "a.cmd", "echo") }))
	if got := string(host.Files()["a.cmd"]); got != "echo" {
		t.Errorf("got %q", got)
	}
}

func TestNamedTimeAndOperationQuota(t *testing.T) {
	root, err := parse([]byte(`<X><Boot><Datetime>2026</Datetime></Boot></X><Fault><Detail><WSManFault Code="2150859174"/></Detail></Fault>`))
	must(t, err)
	if got, _ := flatten(root.find("X"), "").Get("Boot"); got != "2026" {
		t.Errorf("got %q", got)
	}
	wantError(t, faultError(root.find("Fault")), "MaxConcurrentOperationsPerUser")
}

func TestOneWrongPasswordForManyHosts(t *testing.T) {
	for _, auth := range []string{"ntlm", "basic"} {
		ctx, rejections := new(signin.Gate).With(t.Context(), signin.Routine), 0
		for range 20 {
			host := &winrmtest.Server{Settings: map[string]string{"service/auth/Basic": "true"}}
			n := host.Start(t)
			n.WinRM.Password, n.WinRM.Auth = "outdated", auth
			_, err := clientOf(t, n).Identify(ctx)
			wantError(t, err, "rejected user admin")
			rejections += host.Count("Rejection")
		}
		if rejections != 3 {
			t.Errorf("%s: %d rejections", auth, rejections)
		}
	}
}

package notify

import (
	"bufio"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/test/tier"
)

// peer starts a server whose last argument ends with the path of a file with this content.
func peer(t *testing.T, content string, args ...string) *bufio.Scanner {
	file := filepath.Join(t.TempDir(), "file")
	args[len(args)-1] += file
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	out := must(cmd.StdoutPipe())
	if err := errors.Join(os.WriteFile(file, []byte(content), 0o600), cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return bufio.NewScanner(out)
}

// smtpd starts aiosmtpd with the certificate of a test server. It listens in plain text, with
// STARTTLS and with TLS, and prints a line for each mail.
func smtpd(t *testing.T, issuer *httptest.Server) (string, []string, *bufio.Scanner) {
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw}))
	key := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(issuer.TLS.Certificates[0].PrivateKey))}))
	out := peer(t, ca+key, "/usr/bin/python3", "-u", "testdata/smtpd.py", "")
	out.Scan()
	ports := strings.Fields(out.Text())
	if len(ports) != 3 {
		t.Fatal("aiosmtpd did not start")
	}
	return ca, ports, out
}

func TestMail(t *testing.T) {
	tier.Lab(t)
	var grants atomic.Int32
	issuer := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		grants.Add(1)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"access_token":"tok","expires_in":3600}`)
	}))
	defer issuer.Close()
	ca, ports, out := smtpd(t, issuer)
	names := strings.NewReplacer("PLAIN", ports[0], "STARTTLS", ports[1], "TLS", ports[2], "HANGS", listen(t).Addr().String(), "ISSUER", issuer.URL)
	var sender Sender
	for _, c := range []struct{ settings, login, failure string }{
		{"servers: PLAIN, to: ops@example.com", "none", ""},
		{"servers: [HANGS, PLAIN], to: ops@example.com", "none", ""},
		{"servers: PLAIN, to: [gone@example.com, ops@example.com]", "none", "gone@example.com"},
		{"servers: PLAIN, to: ops@example.com, user: u, password: pw", "", "credentials are never sent unencrypted"},
		{"servers: STARTTLS, to: ops@example.com, user: u, password: wrong", "", "535"},
		{"servers: STARTTLS, to: ops@example.com, user: u, password: pw", "password", ""},
		{"servers: TLS, security: tls, to: ops@example.com, user: u, password: pw", "password", ""},
		{"servers: STARTTLS, to: ops@example.com, user: u, oauth2: {token_url: 'ISSUER', client_id: c}", "token", ""},
		{"servers: STARTTLS, to: ops@example.com, user: u, oauth2: {token_url: 'ISSUER', client_id: c}", "token", ""},
		{"servers: STARTTLS, to: ops@example.com, user: u, oauth2: {token_url: 'ISSUER', client_id: c, refresh_token: r}", "token", ""},
	} {
		ch := channel(t, fmt.Sprintf("{timeout: 6s, ca: %q, mail: {from: f@example.com, %s}}", ca, names.Replace(c.settings)))
		err := sender.Send(t.Context(), ch, message())
		if f, _ := errors.AsType[*Failure](err); (err == nil) != (c.failure == "") || err != nil && (!strings.Contains(err.Error(), c.failure) || f.Partial != (c.login != "")) {
			t.Fatalf("%s: %v", c.settings, err)
		}
		want := c.login + "|ops@example.com|<m-1@example.com>|None|[WARNING] test [" + oneLine(hostile) + "]: This is a test of the channel. Nothing is wrong."
		if c.login != "" && (!out.Scan() || out.Text() != want) {
			t.Errorf("%s:\n got %s\nwant %s", c.settings, out.Text(), want)
		}
	}
	if grants.Load() != 2 {
		t.Errorf("%d token requests for two credentials", grants.Load())
	}
	if err := send(t, names.Replace("mail: {servers: TLS, security: tls, from: f@example.com, to: ops@example.com}")); !strings.Contains(fmt.Sprint(err), "certificate") {
		t.Errorf("an unknown CA gave %v", err)
	}
}

func TestMailServerWithLimits(t *testing.T) {
	tier.Lab(t)
	issuer := httptest.NewTLSServer(nil)
	defer issuer.Close()
	ca, ports, out := smtpd(t, issuer)
	sendWith := func(password string) error {
		settings := fmt.Sprintf("{ca: %q, mail: {from: f@example.com, servers: %s, to: limited@example.com, user: u, password: %s}}", ca, ports[1], password)
		return new(Sender).Send(t.Context(), channel(t, settings), message())
	}
	for _, c := range []struct {
		password string
		want     neighbour.Verdict
	}{{"changed", neighbour.Locked}, {"pw", neighbour.Busy}, {"pw", neighbour.Busy}, {"pw", neighbour.Refused}} {
		if f, failed := errors.AsType[*Failure](sendWith(c.password)); !failed || f.Verdict != c.want {
			t.Errorf("got %#v, want the verdict %d", f, c.want)
		}
	}
	if err := sendWith("pw"); err != nil || !out.Scan() || !strings.HasPrefix(out.Text(), "password|limited@example.com|") {
		t.Errorf("after the limits: %v, %s", err, out.Text())
	}
}

func TestMailHasALinkForEachRecipient(t *testing.T) {
	tier.Lab(t)
	issuer := httptest.NewTLSServer(nil)
	defer issuer.Close()
	_, ports, out := smtpd(t, issuer)
	const recipients = "to: ['Ann <ann@example.com>', gone@example.com, full@example.com, picky@example.com], cc: bob@example.com"
	c, m := channel(t, "{acknowledge: true, mail: {from: f@example.com, servers: "+ports[0]+", "+recipients+"}}"), message()
	link := func(_ *alert.Notice, recipient string) string {
		return "https://futago.example.com/acknowledge?link=" + strings.Repeat("T", 100) + recipient // the mail's encoding folds it
	}
	for attempt, delivered := range [][]string{{"ann@example.com", "bob@example.com"}, {"full@example.com"}} {
		failure, failed := errors.AsType[*Failure](new(Sender).SendWithLinks(t.Context(), c, m, link))
		if !failed || failure.Verdict == neighbour.Refused || failure.Partial != (attempt == 1) || len(failure.Done) != 2+attempt {
			t.Fatalf("attempt %d: %+v", attempt, failure)
		}
		for _, to := range delivered {
			if !out.Scan() || !strings.HasPrefix(out.Text(), "none|"+to+"|<m-1@") || !strings.HasSuffix(out.Text(), "|Acknowledge: "+link(nil, to)) {
				t.Errorf("%s got %s", to, out.Text())
			}
		}
		m.Done = failure.Done
	}
	err := new(Sender).SendWithLinks(t.Context(), c, m, link)
	if text := fmt.Sprint(err); !strings.Contains(text, "refused for") || strings.Contains(text, "TTT") {
		t.Errorf("the refusal is %s", text)
	}
}

func TestAlertmanager(t *testing.T) {
	tier.Lab(t)
	l := listen(t)
	_ = l.Close()
	address := l.Addr().String()
	peer(t, "route: {receiver: none}\nreceivers: [{name: none}]", "prometheus-alertmanager",
		"--web.listen-address="+address, "--cluster.listen-address=", "--storage.path="+t.TempDir(), "--config.file=")
	c, m := channel(t, "alertmanager: {url: 'http://"+address+"'}"), message()
	for start := time.Now(); new(Sender).Send(t.Context(), c, m) != nil; time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > time.Minute {
			tier.Missedf(t, "Alertmanager did not take the alert")
		}
	}
	for _, step := range []struct {
		priority alert.Priority
		active   string
	}{{alert.Critical, "[{{critical}}]"}, {alert.Warning, "[{{warning}}]"}, {alert.OK, "[]"}} {
		m.At, m.Alerts[0].Previous, m.Alerts[0].Priority = time.Now(), m.Alerts[0].Priority, step.priority
		if err := new(Sender).Send(t.Context(), c, m); err != nil {
			t.Fatal(err)
		}
		res, err := http.DefaultClient.Do(must(http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+"/api/v2/alerts", nil)))
		if err != nil {
			t.Fatal(err)
		}
		var active []struct{ Labels struct{ Severity string } }
		if err := errors.Join(json.Unmarshal(must(io.ReadAll(res.Body)), &active), res.Body.Close()); err != nil || fmt.Sprint(active) != step.active {
			t.Errorf("after %s: %v, %v", step.priority, active, err)
		}
	}
}

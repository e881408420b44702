package samba_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	server "github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/probetest"
	"github.com/futago/futago/probes/samba"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is for a busy machine; hung is how long a look at a silent server takes.
const (
	patience = 20 * time.Second
	hung     = 300 * time.Millisecond
)

// serve runs a Samba server for one test, with more lines of configuration.
func serve(t testing.TB, lines string) (*server.Server, samba.Probe) {
	t.Helper()
	tier.Lab(t)
	if err := server.Missing(); err != nil {
		t.Skip(err)
	}
	s, err := server.New(t.Context(), server.Options{Dir: t.TempDir()})
	if err == nil {
		err = s.Configure(lines)
	}
	if err == nil {
		err = s.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Kill(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Log(s.Log())
		}
	})
	return s, samba.Probe{Server: s.Addr, Share: server.Share, User: server.User, Password: server.Password}
}

func look(t testing.TB, p samba.Probe, within time.Duration) (samba.Type, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	return p.Connect(ctx)
}

// expect wants a failure at a stage, with a status if it is not 0, and words for the operator.
func expect(t testing.TB, err error, stage samba.Stage, status samba.Status, code futago.Code, words ...string) {
	t.Helper()
	probetest.Expect(t, err, code, words...)
	f, ok := errors.AsType[*samba.Failure](err)
	if !ok || f.Stage != stage || f.Status != status {
		t.Errorf("failure %+v, want stage %s and %s", f, stage, status)
	}
	t.Log(err)
}

// until looks until a look fails, for a server that changes its mind soon.
func until(t testing.TB, p samba.Probe) error {
	t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if _, err := look(t, p, patience); err != nil {
			return err
		}
	}
	t.Fatal("the change does not show")
	return nil
}

func TestConnect(t *testing.T) {
	for name, c := range map[string]struct {
		lines  string
		change func(*samba.Probe)
		want   samba.Type
	}{
		"disk":                   {want: samba.Disk},
		"domain":                 {change: func(p *samba.Probe) { p.User = `FUTAGO\` + p.User }, want: samba.Disk},
		"guest":                  {"guest ok = yes\n[global]\nmap to guest = Bad User\nguest account = root", func(p *samba.Probe) { p.User, p.Password = "", "" }, samba.Disk},
		"unknown user as guest":  {"guest ok = yes\n[global]\nmap to guest = Bad User\nguest account = root", func(p *samba.Probe) { p.User = "somebody" }, samba.Disk},
		"printer":                {"[laser]\nprintable = yes\npath = /tmp\nprinting = bsd\nprint command = true", func(p *samba.Probe) { p.Share = "laser" }, samba.Printer},
		"pipe":                   {change: func(p *samba.Probe) { p.Share, p.Type = "IPC$", samba.Pipe }, want: samba.Pipe},
		"signed":                 {lines: "[global]\nserver signing = mandatory", want: samba.Disk},
		"2.0.2":                  {lines: "[global]\nserver max protocol = SMB2_02", want: samba.Disk},
		"2.1":                    {lines: "[global]\nserver max protocol = SMB2_10", want: samba.Disk},
		"3.0.2, session in CCM":  {lines: "[global]\nserver max protocol = SMB3_02\nsmb encrypt = required", want: samba.Disk},
		"3.1.1, session in GCM":  {lines: "[global]\nsmb encrypt = required", want: samba.Disk},
		"3.1.1, session in CCM":  {lines: "[global]\nsmb encrypt = required\nserver smb3 encryption algorithms = AES-128-CCM", want: samba.Disk},
		"encrypted share":        {lines: "smb encrypt = required", want: samba.Disk},
		"printer, all encrypted": {"[laser]\nprintable = yes\npath = /tmp\nprinting = bsd\nprint command = true\n[global]\nsmb encrypt = required", func(p *samba.Probe) { p.Share = "laser" }, samba.Printer},
	} {
		t.Run(name, func(t *testing.T) {
			_, p := serve(t, "["+server.Share+"]\n"+c.lines)
			if c.change != nil {
				c.change(&p)
			}
			if got, err := look(t, p, patience); err != nil || got != c.want {
				t.Errorf("%s, %v, want %s", got, err, c.want)
			}
		})
	}
}

func TestConnect_IPv6(t *testing.T) {
	s, p := serve(t, "")
	p.Server = netip.AddrPortFrom(netip.IPv6Loopback(), s.Addr.Port())
	if got, err := look(t, p, patience); err != nil || got != samba.Disk {
		t.Errorf("%s, %v", got, err)
	}
}

func TestConnect_Refused(t *testing.T) {
	s, p := serve(t, "["+server.Share+"]\n[closed]\npath = /tmp\nvalid users = nobody")
	for name, c := range map[string]struct {
		change func(*samba.Probe)
		stage  samba.Stage
		status samba.Status
		code   futago.Code
		words  string
	}{
		"password": {func(p *samba.Probe) { p.Password = "other" }, samba.StageSession, 0xC000006D, futago.CodeForbidden, "does not let user futago in: STATUS_LOGON_FAILURE"},
		"guest":    {func(p *samba.Probe) { p.User, p.Password = "", "" }, samba.StageTree, 0xC0000022, futago.CodeForbidden, "does not let guests have share witness: STATUS_ACCESS_DENIED"},
		"no share": {func(p *samba.Probe) { p.Share = "other" }, samba.StageTree, 0xC00000CC, futago.CodeNotFound, "has no share other: STATUS_BAD_NETWORK_NAME"},
		"no right": {func(p *samba.Probe) { p.Share = "closed" }, samba.StageTree, 0xC0000022, futago.CodeForbidden, "STATUS_ACCESS_DENIED"},
		"pipe":     {func(p *samba.Probe) { p.Share = "IPC$" }, samba.StageType, 0, futago.CodeUnavailable, "is no disk or printer: it is a pipe"},
	} {
		t.Run(name, func(t *testing.T) {
			p := p
			c.change(&p)
			_, err := look(t, p, patience)
			expect(t, err, c.stage, c.status, c.code, c.words, s.Addr.String())
			if strings.Contains(err.Error(), p.Password) && p.Password != "" {
				t.Error("the password shows")
			}
		})
	}
}

// A refusal within an encrypted session is as exact.
func TestConnect_RefusedEncrypted(t *testing.T) {
	_, p := serve(t, "[closed]\npath = /tmp\nvalid users = nobody\n[global]\nsmb encrypt = required")
	p.Share = "closed"
	_, err := look(t, p, patience)
	expect(t, err, samba.StageTree, 0xC0000022, futago.CodeForbidden, "STATUS_ACCESS_DENIED")
}

func TestConnect_ServerFails(t *testing.T) {
	s, p := serve(t, "")
	if _, err := look(t, p, patience); err != nil {
		t.Fatal(err)
	}
	if err := s.Freeze(); err != nil {
		t.Fatal(err)
	}
	_, err := look(t, p, hung)
	expect(t, err, samba.StageNegotiate, 0, futago.CodeUnavailable, "accepts connections and did not answer within", "hangs")
	if err := s.Thaw(); err != nil {
		t.Fatal(err)
	}
	if _, err := look(t, p, patience); err != nil {
		t.Error("thawed:", err)
	}
	if err := s.Kill(); err != nil {
		t.Fatal(err)
	}
	_, err = look(t, p, patience)
	expect(t, err, samba.StageConnect, 0, futago.CodeUnavailable, "takes no connections; start the file server")
	if !errors.Is(err, unix.ECONNREFUSED) {
		t.Error("the errno is lost")
	}
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := look(t, p, patience); err != nil {
		t.Error("started again:", err)
	}
}

func TestConnect_ConfigurationChanges(t *testing.T) {
	t.Run("share removed", func(t *testing.T) {
		s, p := serve(t, "[data]\npath = /tmp")
		p.Share = "data"
		if _, err := look(t, p, patience); err != nil {
			t.Fatal(err)
		}
		if err := s.Configure(""); err != nil {
			t.Fatal(err)
		}
		expect(t, until(t, p), samba.StageTree, 0xC00000CC, futago.CodeNotFound, "has no share data")
	})
	t.Run("type changed", func(t *testing.T) {
		s, p := serve(t, "[data]\npath = /tmp")
		p.Share, p.Type = "data", samba.Disk
		if _, err := look(t, p, patience); err != nil {
			t.Fatal(err)
		}
		if err := s.Configure("[data]\npath = /tmp\nprintable = yes\nprinting = bsd\nprint command = true"); err != nil {
			t.Fatal(err)
		}
		expect(t, until(t, p), samba.StageType, 0, futago.CodeUnavailable, "is no disk: it is a printer")
	})
	t.Run("host denied", func(t *testing.T) {
		s, p := serve(t, "")
		if err := s.Configure("[global]\nhosts deny = ALL"); err != nil {
			t.Fatal(err)
		}
		expect(t, until(t, p), samba.StageAdmission, 0x81, futago.CodeForbidden, "serves no connection from here", "hosts allow")
	})
}

// Listeners that are no file server, or one in a bad way.
func TestConnect_Impostors(t *testing.T) {
	garbage := []byte("HTTP/1.1 400 Bad Request\r\n\r\n")
	for name, c := range map[string]struct {
		within time.Duration
		serve  func(net.Conn)
		words  string
	}{
		"silent":  {hung, func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<10)); _, _ = c.Read(make([]byte, 1)) }, "did not answer within"},
		"garbage": {patience, func(c net.Conn) { _, _ = c.Write(garbage); _, _ = c.Read(make([]byte, 1<<10)) }, "is no file server"},
		"zeros":   {patience, func(c net.Conn) { _, _ = c.Write(make([]byte, 1<<10)); _, _ = c.Read(make([]byte, 1<<10)) }, "is no file server"},
		"encrypted": {patience, func(c net.Conn) {
			_, _ = c.Write(append([]byte("\x00\x00\x01\x00\xfdSMB"), make([]byte, 252)...))
			_, _ = c.Read(make([]byte, 1<<10))
		}, "is no file server"},
		"endless":  {patience, func(c net.Conn) { _, _ = c.Write([]byte{0, 0xff, 0xff, 0xff}); _, _ = c.Read(make([]byte, 1<<10)) }, "is no file server"},
		"hangs up": {patience, func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<10)) }, "it has closed the connection"},
		"a byte a day": {hung, func(c net.Conn) {
			_, _ = c.Write([]byte{0})
			_, _ = c.Read(make([]byte, 1<<10))
			_, _ = c.Read(make([]byte, 1))
		}, "did not answer within"},
	} {
		t.Run(name, func(t *testing.T) {
			p := samba.Probe{Server: probetest.Listen(t, c.serve), Share: "data"}
			_, err := look(t, p, c.within)
			expect(t, err, samba.StageNegotiate, 0, futago.CodeUnavailable, c.words)
		})
	}
}

// A server that is slow, and still in time, is well.
func TestConnect_Slow(t *testing.T) {
	s, p := serve(t, "")
	p.Server = probetest.Listen(t, func(c net.Conn) {
		up, err := net.Dial("tcp", s.Addr.String()) //nolint:noctx // closed with c
		if err != nil {
			return
		}
		defer up.Close()
		go func() { drip(up, c, 0); _ = up.Close() }()
		drip(c, up, 2*time.Millisecond)
	})
	if _, err := look(t, p, patience); err != nil {
		t.Error(err)
	}
	_, err := look(t, p, 20*time.Millisecond)
	probetest.Expect(t, err, futago.CodeUnavailable, "did not answer within")
}

// Damage anywhere in what a server says ends the look, and nothing else.
func TestConnect_Damaged(t *testing.T) {
	s, p := serve(t, "")
	const (
		length = 700 // of all answers
		step   = 18  // meets the dialect and the flags of the session, for which the library panics
	)
	for at := 0; at < length; at += step {
		p.Server = probetest.Listen(t, func(c net.Conn) {
			up, err := net.Dial("tcp", s.Addr.String()) //nolint:noctx // closed with c
			if err != nil {
				return
			}
			defer up.Close()
			go func() { _, _ = io.Copy(up, c); _ = up.Close() }()
			b := make([]byte, 1<<12)
			for seen := 0; ; {
				n, err := up.Read(b)
				if err != nil {
					return
				}
				if i := at - seen; i >= 0 && i < n {
					b[i] ^= 0xff
				}
				seen += n
				if _, err := c.Write(b[:n]); err != nil {
					return
				}
			}
		})
		if _, err := look(t, p, hung); err != nil {
			probetest.Expect(t, err, futago.CodeOf(err))
		}
	}
}

// drip copies a few bytes at a time.
func drip(to, from net.Conn, pause time.Duration) {
	b := make([]byte, 16)
	for {
		n, err := from.Read(b)
		if err != nil {
			return
		}
		time.Sleep(pause)
		if _, err := to.Write(b[:n]); err != nil {
			return
		}
	}
}

func TestConnect_Invalid(t *testing.T) {
	for _, p := range []samba.Probe{{}, {Server: netip.MustParseAddrPort("127.0.0.1:1")}, {Server: netip.MustParseAddrPort("127.0.0.1:1"), Share: `a\b`}} {
		probetest.Expect(t, p.Look(t.Context()), futago.CodeInvalid)
	}
}

// Whatever a server answers, the look ends in time with an error.
func FuzzConnect(f *testing.F) {
	f.Add([]byte("\xfeSMB"))
	f.Fuzz(func(t *testing.T, body []byte) {
		m := append([]byte{0, 0, 0, 0}, body...)
		m[2], m[3] = byte(len(body)>>8), byte(len(body))
		p := samba.Probe{Share: "data", Server: probetest.Listen(t, func(c net.Conn) {
			_, _ = c.Read(make([]byte, 1<<10))
			_, _ = c.Write(m)
			_, _ = c.Read(make([]byte, 1<<10))
			_, _ = c.Write(m)
		})}
		if _, err := look(t, p, time.Second); err == nil {
			t.Error("it is well")
		}
	})
}

func BenchmarkConnect(b *testing.B) {
	_, p := serve(b, "")
	b.ReportAllocs()
	for b.Loop() {
		if _, err := look(b, p, patience); err != nil {
			b.Fatal(err)
		}
	}
}

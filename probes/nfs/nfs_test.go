package nfs_test

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	server "github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/nfs"
	"github.com/futago/futago/probes/probetest"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// patience is for a busy machine; hung is how long a look at a silent server takes.
const (
	patience = 20 * time.Second
	hung     = 300 * time.Millisecond
)

// rig is a file server and its client, a host of the same name.
type rig struct {
	testing.TB
	lab *lab.Lab
	srv *server.Server
	nfs.Probe
}

// serve runs an NFS server with its port mapper for one test.
func serve(t testing.TB) *rig {
	t.Helper()
	tier.Lab(t)
	if err := server.Missing(); err != nil {
		t.Skip(err)
	}
	r := &rig{TB: t, lab: lab.New(t, lab.Config{Hosts: []string{"server", "client"}})}
	var err error
	if r.srv, err = server.New(r.lab.Host("server")); err == nil {
		err = r.srv.StartPortMapper(t.Context())
	}
	if err == nil {
		err = r.srv.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	r.Probe = nfs.Probe{Server: r.lab.Addr("server"), Directory: server.Export}
	return r
}

func (r *rig) look(p nfs.Probe, within time.Duration) error {
	ctx, cancel := context.WithTimeout(r.Context(), within)
	defer cancel()
	return r.lab.Host("client").Do(func() error { return p.Look(ctx) })
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// expect wants a failure at a stage and words for the operator.
func expect(t testing.TB, err error, stage nfs.Stage, code futago.Code, words ...string) {
	t.Helper()
	probetest.Expect(t, err, code, words...)
	if f, ok := errors.AsType[*nfs.Failure](err); !ok || f.Stage != stage {
		t.Errorf("failure %+v, want stage %s", f, stage)
	}
	t.Log(err)
}

func TestLook(t *testing.T) {
	r := serve(t)
	for name, change := range map[string]func(*nfs.Probe){
		"as it comes":       func(*nfs.Probe) {},
		"version 3":         func(p *nfs.Probe) { p.Version = 3 },
		"UDP":               func(p *nfs.Probe) { p.UDP = true },
		"IPv6":              func(p *nfs.Probe) { p.Server = r.lab.Host("server").Addr6() },
		"IPv6 and UDP":      func(p *nfs.Probe) { p.Server, p.UDP = r.lab.Host("server").Addr6(), true },
		"port":              func(p *nfs.Probe) { p.Port = server.Port },
		"version 4":         func(p *nfs.Probe) { p.Version = 4 },
		"version 4 at port": func(p *nfs.Probe) { p.Version, p.Port = 4, server.Port },
	} {
		p := r.Probe
		change(&p)
		if err := r.look(p, patience); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		p.Directory = "/export/other"
		if err := r.look(p, patience); err == nil {
			t.Errorf("%s: a directory is there that is not", name)
		} else {
			expect(t, err, nfs.StageMount, futago.CodeOf(err), "does not export /export/other to this host", "/etc/exports")
		}
	}
}

// Each fault of the server, and the way back.
func TestLook_ServerFails(t *testing.T) {
	r := serve(t)
	well := func() {
		t.Helper()
		if err := r.look(r.Probe, patience); err != nil {
			t.Fatal(err)
		}
	}
	well()

	r.must(r.srv.NFS.Freeze())
	expect(t, r.look(r.Probe, hung), nfs.StageNull, futago.CodeUnavailable, "the NFS server at "+r.Server.String()+":2049 did not answer within", "hang")
	r.must(r.srv.NFS.Thaw())
	well()

	r.must(r.srv.Configure("3, 4", "/export/new"))
	var err error
	for end := time.Now().Add(patience); err == nil && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		err = r.look(r.Probe, patience)
	}
	expect(t, err, nfs.StageMount, futago.CodeOf(err), "does not export /export/data to this host")
	r.must(r.srv.Configure("3, 4", server.Export))

	// The port mapper does not know of a sudden death.
	r.must(r.srv.NFS.Kill9())
	expect(t, r.look(r.Probe, patience), nfs.StageConnect, futago.CodeUnavailable, "does not listen at "+r.Server.String()+":2049, where the port mapper has it; start the NFS server")
	r.must(r.srv.Start(t.Context()))
	well()

	r.must(r.srv.NFS.Terminate())
	<-r.srv.NFS.Done()
	expect(t, r.look(r.Probe, patience), nfs.StageRegistration, futago.CodeUnavailable, "does not know NFS version 3", "program not registered")
	withPort := r.Probe
	withPort.Port = server.Port
	expect(t, r.look(withPort, patience), nfs.StageConnect, futago.CodeUnavailable, "the NFS server does not listen at")
}

func TestLook_PortMapperFails(t *testing.T) {
	r := serve(t)
	r.must(r.srv.PortMapper.Freeze())
	expect(t, r.look(r.Probe, hung), nfs.StagePortMapper, futago.CodeUnavailable, "the port mapper at "+r.Server.String()+":111 did not answer within")
	udp := r.Probe
	udp.UDP = true
	expect(t, r.look(udp, hung), nfs.StagePortMapper, futago.CodeUnavailable, "the port mapper at "+r.Server.String()+":111 did not answer within")
	r.must(r.srv.PortMapper.Thaw())

	r.must(r.srv.PortMapper.Kill9())
	expect(t, r.look(r.Probe, patience), nfs.StagePortMapper, futago.CodeUnavailable, "the port mapper does not listen at", "rpcbind")
	expect(t, r.look(udp, patience), nfs.StagePortMapper, futago.CodeUnavailable, "the port mapper does not listen at", "rpcbind")
	four := r.Probe
	four.Version, four.Port = 4, server.Port
	if err := r.look(four, patience); err != nil {
		t.Error("version 4 needs no port mapper:", err)
	}

	// A new one has forgotten the services.
	r.must(r.srv.StartPortMapper(t.Context()))
	expect(t, r.look(r.Probe, patience), nfs.StageRegistration, futago.CodeUnavailable, "program not registered", "again if the port mapper was started after it")
}

// While all ports are taken that the server believes, the look waits for one.
func TestLook_NoPortFree(t *testing.T) {
	r := serve(t)
	var taken []net.Listener
	defer func() {
		for _, ln := range taken {
			_ = ln.Close()
		}
	}()
	for port := 665; port < 1024; port++ {
		ln, err := r.lab.Host("client").Listen(t.Context(), "tcp", ":"+strconv.Itoa(port))
		r.must(err)
		taken = append(taken, ln)
	}
	expect(t, r.look(r.Probe, hung), nfs.StagePortMapper, futago.CodeUnavailable, "address already in use")
	time.AfterFunc(hung, func() {
		for _, ln := range taken[:20] {
			_ = ln.Close()
		}
	})
	if err := r.look(r.Probe, patience); err != nil {
		t.Error(err)
	}
}

// A server without version 3 is looked at in version 4.
func TestLook_Version4Alone(t *testing.T) {
	r := serve(t)
	r.must(r.srv.NFS.Terminate())
	<-r.srv.NFS.Done()
	r.srv.NFS = nil
	r.must(r.srv.Configure("4", server.Export))
	r.must(r.srv.Start(t.Context()))
	for _, port := range []uint16{0, server.Port} {
		p := r.Probe
		p.Port = port
		if err := r.look(p, patience); err != nil {
			t.Errorf("port %d: %v", port, err)
		}
	}
	three := r.Probe
	three.Version, three.Port = 3, server.Port
	expect(t, r.look(three, patience), nfs.StageNull, futago.CodeUnavailable, "it has versions 4 to 4")
}

func TestLook_NoRoute(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	err := l.Host("a").Do(func() error {
		return nfs.Probe{Server: netip.MustParseAddr("192.0.2.1"), Directory: "/a"}.Look(t.Context())
	})
	expect(t, err, nfs.StagePortMapper, futago.CodeUnavailable, "cannot be reached", "network is unreachable")
}

// Listeners that are no NFS server, or one in a bad way.
func TestLook_Impostors(t *testing.T) {
	wait := func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<10)); _, _ = c.Read(make([]byte, 1)) }
	say := func(b []byte) func(net.Conn) { return func(c net.Conn) { _, _ = c.Write(b); wait(c) } }
	for name, c := range map[string]struct {
		within time.Duration
		serve  func(net.Conn)
		words  string
	}{
		"silent":           {hung, wait, "did not answer within"},
		"text":             {patience, say([]byte("HTTP/1.1 400 Bad Request\r\n\r\n")), "is not the NFS server"},
		"endless":          {patience, say([]byte{0xff, 0xff, 0xff, 0xff}), "is not the NFS server"},
		"empty fragments":  {patience, say(make([]byte, 1<<10)), "is not the NFS server"},
		"another's answer": {patience, say(append([]byte{0x80, 0, 0, 24}, make([]byte, 24)...)), "is not the NFS server"},
		"a byte a day":     {hung, say([]byte{0x80}), "did not answer within"},
		"hangs up":         {patience, func(c net.Conn) { _, _ = c.Read(make([]byte, 1<<10)) }, "it has closed the connection"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.within)
			defer cancel()
			a := probetest.Listen(t, c.serve)
			err := nfs.Probe{Server: a.Addr(), Port: a.Port(), Directory: "/export", Version: 4}.Look(ctx)
			expect(t, err, nfs.StageNull, futago.CodeUnavailable, c.words)
		})
	}
}

// A server that is slow, and still in time, is well: here each byte of each answer comes
// alone.
func TestLook_Slow(t *testing.T) {
	a := probetest.Listen(t, func(c net.Conn) {
		for {
			m := make([]byte, 1<<10)
			if n, err := c.Read(m); err != nil || n < 8 {
				return
			}
			answer := binary.BigEndian.AppendUint32(nil, 0x80000000|28)
			answer = append(answer, m[4:8]...) // the call's number
			answer = append(answer, 0, 0, 0, 1)
			answer = append(answer, make([]byte, 20)...) // all is well
			for i := range answer {
				time.Sleep(time.Millisecond)
				if _, err := c.Write(answer[i : i+1]); err != nil {
					return
				}
			}
		}
	})
	p := nfs.Probe{Server: a.Addr(), Port: a.Port(), Directory: "/export", Version: 4}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := p.Look(ctx); err != nil {
		t.Error(err)
	}
}

// A server does not believe everybody.
func TestLook_Stranger(t *testing.T) {
	a := probetest.Listen(t, func(c net.Conn) {
		m := make([]byte, 1<<10)
		if n, err := c.Read(m); err != nil || n < 8 {
			return
		}
		denied := append([]byte{0x80, 0, 0, 20}, m[4:8]...)
		_, _ = c.Write(append(denied, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 5))
		_, _ = c.Read(m)
	})
	err := nfs.Probe{Server: a.Addr(), Port: a.Port(), Directory: "/export"}.Look(t.Context())
	expect(t, err, nfs.StageNull, futago.CodeForbidden, "does not believe who calls (authentication status 5)", "run this as root")
}

func TestLook_Invalid(t *testing.T) {
	here := netip.MustParseAddr("127.0.0.1")
	for _, p := range []nfs.Probe{
		{Directory: "/a"},
		{Server: here},
		{Server: here, Directory: "a"},
		{Server: here, Directory: "/" + strings.Repeat("a", 1024)},
		{Server: here, Directory: "/a", Version: 2},
		{Server: here, Directory: "/a", Version: 4, UDP: true},
	} {
		probetest.Expect(t, p.Look(t.Context()), futago.CodeInvalid)
	}
}

// Whatever a server answers, the look ends in time, and is well only by a proper answer.
func FuzzLook(f *testing.F) {
	f.Add([]byte{0, 0, 0, 1, 0, 0, 0, 0}, false)
	f.Fuzz(func(t *testing.T, body []byte, three bool) {
		a := probetest.Listen(t, func(c net.Conn) {
			m := make([]byte, 1<<10)
			for {
				if n, err := c.Read(m); err != nil || n < 8 {
					return
				}
				answer := binary.BigEndian.AppendUint32(nil, 0x80000000|uint32(4+len(body)))
				if _, err := c.Write(append(append(answer, m[4:8]...), body...)); err != nil {
					return
				}
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		p := nfs.Probe{Server: a.Addr(), Port: a.Port(), Directory: "/export", Version: 4}
		if three {
			p.Version = 0
		}
		if err := p.Look(ctx); err == nil && (len(body) < 24 || body[3] != 1) {
			t.Error("it is well")
		}
	})
}

func BenchmarkLook(b *testing.B) {
	r := serve(b)
	b.ReportAllocs()
	for _, version := range []int{3, 4} {
		b.Run([]string{3: "3", 4: "4"}[version], func(b *testing.B) {
			p := r.Probe
			p.Version = version
			for b.Loop() {
				if err := r.look(p, patience); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

package fileserver_test

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/failover/host/fileserver"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/probetest"
)

// quick are options with which a failure shows within seconds, and a busy machine does not
// look like one.
var quick = []string{"-i", "1", "-r", "3", "-c", "3"}

// story is a fault of a file server, and what its monitor says in the end.
type story struct {
	args  []string       // beside those of a monitor that works
	fault func() error   // after the monitor has found the server well; nil: it never is
	want  string         // the last numbers
	text  string         // in the output
	mend  func() error   // the monitor goes on after that
	serve func(net.Conn) // an impostor in place of the server
}

// run has a monitor live through a story.
func (s story) run(t *testing.T, h *lab.Host, kind fileserver.Kind, args []string) {
	t.Helper()
	id := regexp.MustCompile(`[^A-Za-z]`).ReplaceAllString(t.Name(), "")
	p := start(t, h, kind, slices.Concat([]string{id}, args, quick, s.args)...)
	begin := "1"
	if s.fault != nil {
		begin = "1 2"
		p.says(": 2 watching ")
		if err := s.fault(); err != nil {
			t.Fatal(err)
		}
	}
	if s.mend != nil {
		p.says(": 7")
		if err := s.mend(); err != nil {
			t.Fatal(err)
		}
		p.says("is well after ")
		if err := p.Terminate(); err != nil {
			t.Fatal(err)
		}
	}
	got := strings.Join(p.ends(s.mend != nil), " ")
	if !strings.HasPrefix(got, begin+" ") || !strings.HasSuffix(got, " "+s.want) || !strings.Contains(p.Process.Log(), s.text) {
		t.Errorf("it says %s, want %s … %s and %q in\n%s", got, begin, s.want, s.text, p.Process.Log())
	}
	t.Log(got)
}

// impostor serves connections on a host until the test ends, and returns the port.
func impostor(t *testing.T, h *lab.Host, serve func(net.Conn)) string {
	t.Helper()
	ln, err := h.Listen(t.Context(), "tcp", net.JoinHostPort(h.Addr().String(), "0"))
	if err != nil {
		t.Fatal(err)
	}
	probetest.Serve(t, ln, serve)
	return strconv.Itoa(ln.Addr().(*net.TCPAddr).Port)
}

func TestSambamon_Faults(t *testing.T) {
	tier.Lab(t)
	if err := samba.Missing(); err != nil {
		t.Skip(err)
	}
	l := lab.New(t, lab.Config{Hosts: []string{"server"}})
	h := l.Host("server")
	var port uint16 = 4450
	for name, tale := range map[string]func(*samba.Server) story{
		"stopped": func(s *samba.Server) story { return story{fault: s.Stop, want: "72 6", text: "(errno 111)"} },
		"killed":  func(s *samba.Server) story { return story{fault: s.Kill, want: "72 6", text: "takes no connections"} },
		"frozen": func(s *samba.Server) story {
			return story{fault: s.Freeze, want: "74 6", text: "the file server hangs"}
		},
		"restarted": func(s *samba.Server) story {
			return story{args: []string{"-c", "30"}, fault: s.Kill, mend: func() error { return s.Start(t.Context()) }, want: "2 3"}
		},
		"wrong password": func(*samba.Server) story {
			return story{args: []string{"-p", "other"}, want: "62 6", text: "STATUS_LOGON_FAILURE (0xC000006D)"}
		},
		"share removed": func(s *samba.Server) story {
			return story{args: []string{"-s", "more"}, fault: func() error { return s.Configure("") }, want: "62 6", text: "STATUS_BAD_NETWORK_NAME (0xC00000CC)"}
		},
		"type changed": func(s *samba.Server) story {
			printer := func() error { return s.Configure(more + "printable = yes\nprinting = bsd\nprint command = true") }
			return story{args: []string{"-s", "more"}, fault: printer, want: "63 6", text: "is no disk: it is a printer"}
		},
		"a pipe": func(*samba.Server) story {
			return story{args: []string{"-s", "IPC$"}, want: "63 6", text: "it is a pipe"}
		},
		"host denied": func(s *samba.Server) story {
			return story{fault: func() error { return s.Configure("[global]\nhosts deny = ALL") }, want: "64 6", text: "status 0x81"}
		},
		"port closed": func(*samba.Server) story { return story{args: []string{"-a", h.Addr().String() + ":9"}, want: "72 6"} },
		"silent": func(*samba.Server) story {
			return story{serve: probetest.Silent, want: "74 6", text: "did not answer within"}
		},
		"garbage": func(*samba.Server) story {
			return story{serve: probetest.Garbage, want: "65 6", text: "is no file server"}
		},
		"slow": func(*samba.Server) story {
			return story{serve: probetest.Slow, want: "74 6", text: "did not answer within"}
		},
	} {
		port++
		address := h.AddrPort(port)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := samba.New(t.Context(), samba.Options{
				Dir: t.TempDir(), Listen: address, Dial: h.DialContext,
				Launch: func(path string, args ...string) (samba.Process, error) {
					return h.Start(t.Context(), lab.Proc{Name: "smbd-" + strings.ReplaceAll(name, " ", "-"), Path: path, Args: args})
				},
			})
			if err == nil {
				err = errors.Join(s.Configure(more), s.Start(t.Context()))
			}
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if err := s.Kill(); err != nil {
					t.Error(err)
				}
			})
			story := tale(s)
			if story.serve != nil {
				story.args = []string{"-a", h.Addr().String() + ":" + impostor(t, h, story.serve)}
			}
			story.run(t, h, fileserver.Samba, []string{"-s", samba.Share, "-a", s.Addr.String(), "-u", samba.User, "-p", samba.Password})
		})
	}
}

// more is a share that can go away.
const more = "[more]\npath = /tmp\n"

func TestNfsmon_Faults(t *testing.T) {
	tier.Lab(t)
	if err := nfs.Missing(); err != nil {
		t.Skip(err)
	}
	stories := map[string]func(*nfs.Server) story{
		"stopped": func(s *nfs.Server) story {
			return story{fault: s.NFS.Terminate, want: "0 66 6", text: "program not registered"}
		},
		"killed, and the port mapper has a stale entry": func(s *nfs.Server) story {
			return story{fault: s.NFS.Kill9, want: "72 66 6", text: "does not listen at"}
		},
		"frozen": func(s *nfs.Server) story {
			return story{fault: s.NFS.Freeze, want: "74 66 6", text: "did not answer within"}
		},
		"restarted": func(s *nfs.Server) story {
			return story{args: []string{"-c", "30"}, fault: s.NFS.Kill9, mend: func() error { return s.Start(t.Context()) }, want: "2 3"}
		},
		"export removed": func(s *nfs.Server) story {
			return story{fault: func() error { return s.Configure("3, 4", "/export/other") }, want: "0 66 6", text: "does not export /export/data to this host"}
		},
		"port mapper stopped": func(s *nfs.Server) story {
			return story{fault: s.PortMapper.Kill9, want: "0 66 6", text: "the port mapper does not listen"}
		},
		"port closed": func(*nfs.Server) story { return story{args: []string{"-n", "9"}, want: "72 66 6"} },
		"silent": func(*nfs.Server) story {
			return story{serve: probetest.Silent, want: "74 66 6", text: "did not answer within"}
		},
		"garbage": func(*nfs.Server) story {
			return story{serve: probetest.Garbage, want: "0 66 6", text: "makes no sense"}
		},
		"slow": func(*nfs.Server) story {
			return story{serve: probetest.Slow, want: "74 66 6", text: "did not answer within"}
		},
	}
	var hosts []string
	for i := range len(stories) {
		hosts = append(hosts, fmt.Sprintf("h%d", i))
	}
	l := lab.New(t, lab.Config{Hosts: hosts})
	for name, tale := range stories {
		h := l.Host(hosts[0])
		hosts = hosts[1:]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := nfs.New(h)
			if err == nil {
				err = s.StartPortMapper(t.Context())
			}
			if err == nil {
				err = s.Start(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			story := tale(s)
			if story.serve != nil {
				story.args = []string{"-n", impostor(t, h, story.serve)}
			}
			story.run(t, h, fileserver.NFS, []string{"-d", nfs.Export}) // by the host's own address
		})
	}
}

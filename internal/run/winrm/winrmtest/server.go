// Package winrmtest simulates the WinRM service of a Windows host. It shares no code with the
// client, and pywinrm validates it.
package winrmtest

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// The only account.
const (
	User     = "admin"
	Password = "pass word"
)

// Security is the server's side of an authenticated connection.
type Security interface {
	Wrap(message []byte) (signature, data []byte)
	// Unwrap returns nil if the signature is wrong.
	Unwrap(signature, data []byte) []byte
}

// Server is one host. Its zero value has the settings that winrm quickconfig leaves.
// Set the fields before Start.
type Server struct {
	// Run plays cmd.exe and returns the exit code. By default it prints the command line.
	Run func(*Process) uint32
	// Query returns WMI instances.
	Query func(wql string) []map[string]string
	// Kerberos accepts a token.
	Kerberos func(token []byte) (reply []byte, s Security)
	// Drop is asked after each action, and closes the connection instead of replying.
	Drop func(action string) bool
	// Busy is asked before each action, and answers it with a timeout.
	Busy func(action string) bool
	// Settings replace defaults, by paths such as service/auth/Basic.
	Settings map[string]string
	// Filtered makes UAC deny access. OwnIDs ignores the command IDs that clients propose.
	TLS, Filtered, OwnIDs bool
	// RealUploads passes the upload script to Run instead of imitating it.
	RealUploads bool
	// Rejects refuses every sign-in, as while the domain controller is unreachable.
	Rejects atomic.Bool

	HTTP *httptest.Server

	mu      sync.Mutex
	shells  map[string]*shell
	cursors map[string][]map[string]string
	files   map[string][]byte
	counts  map[string]int
	events  []event
}

type peerKey struct{}

// peer is the state of a connection.
type peer struct {
	challenge []byte
	security  Security
}

// Start listens on loopback until the test ends, and returns a node for the host.
func (s *Server) Start(tb testing.TB) futago.Node {
	s.shells, s.cursors, s.files, s.counts = map[string]*shell{}, map[string][]map[string]string{}, map[string][]byte{}, map[string]int{}
	s.applyDefaults()
	s.HTTP = httptest.NewUnstartedServer(s)
	s.HTTP.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.HTTP.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, peerKey{}, &peer{})
	}
	if s.TLS {
		s.HTTP.StartTLS()
	} else {
		s.HTTP.Start()
	}
	tb.Cleanup(func() {
		s.Reboot()
		s.HTTP.Close()
	})
	at := netip.MustParseAddrPort(s.HTTP.Listener.Addr().String())
	return futago.Node{
		ID: "win1", Platform: futago.PlatformWindows, Addresses: []netip.Addr{at.Addr()},
		WinRM: &futago.WinRMAccess{Port: at.Port(), TLS: s.TLS, User: User, Password: Password},
	}
}

// Count returns how often an action, such as Command, was requested, or a Rejection was sent.
func (s *Server) Count(action string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.counts[action]
}

func (s *Server) enabled(setting string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Settings[setting] == "true"
}

func (s *Server) authenticate(w http.ResponseWriter, r *http.Request, p *peer) bool {
	scheme, encoded, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	token, _ := base64.StdEncoding.DecodeString(encoded)
	var reply []byte
	switch {
	case !s.enabled("service/auth/" + scheme), s.Rejects.Load() && scheme != "":
	case scheme == "Basic":
		return string(token) == User+":"+Password
	case scheme == "Negotiate":
		reply = p.ntlm(token)
	case s.Kerberos != nil:
		reply, p.security = s.Kerberos(token)
	}
	if reply != nil {
		w.Header().Set("WWW-Authenticate", scheme+" "+base64.StdEncoding.EncodeToString(reply))
	}
	return p.security != nil
}

const (
	sealedHead = "--Encrypted Boundary\r\n\tContent-Type: %s\r\n\tOriginalContent: type=application/soap+xml;charset=UTF-8;Length=%s\r\n" +
		"--Encrypted Boundary\r\n\tContent-Type: application/octet-stream\r\n"
	sealedEnd = "--Encrypted Boundary--\r\n"
)

var sealedPattern = regexp.MustCompile("^" + fmt.Sprintf(regexp.QuoteMeta(sealedHead), `(application/HTTP-\w+-session-encrypted)`, `(\d+)`))

// ServeHTTP handles authentication and message encryption.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p := r.Context().Value(peerKey{}).(*peer)
	body, _ := io.ReadAll(r.Body)
	sealed := sealedPattern.FindSubmatch(body)
	if !s.authenticate(w, r, p) || len(body) > 0 && sealed == nil && !s.TLS && !s.enabled("service/AllowUnencrypted") {
		if w.Header().Get("WWW-Authenticate") == "" {
			s.mu.Lock()
			s.counts["Rejection"]++
			s.mu.Unlock()
			for _, scheme := range []string{"Negotiate", "Kerberos", "Basic"} {
				if s.enabled("service/auth/" + scheme) {
					w.Header().Add("WWW-Authenticate", scheme)
				}
			}
		}
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	if len(body) == 0 {
		return
	}
	if sealed != nil {
		stream := bytes.TrimSuffix(body[len(sealed[0]):], []byte(sealedEnd))
		n := 4 + binary.LittleEndian.Uint32(stream)
		body = p.security.Unwrap(stream[4:n], stream[n:])
		if strconv.Itoa(len(body)) != string(sealed[2]) {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
	}
	status, reply := s.soap(r.Context(), body)
	w.Header().Set("Content-Type", "application/soap+xml;charset=UTF-8")
	if sealed != nil {
		signature, data := p.security.Wrap(reply)
		head := binary.LittleEndian.AppendUint32(fmt.Appendf(nil, sealedHead, sealed[1], strconv.Itoa(len(reply))), uint32(len(signature)))
		reply = fmt.Appendf(head, "%s%s%s", signature, data, sealedEnd)
		w.Header().Set("Content-Type", fmt.Sprintf(`multipart/encrypted;protocol="%s";boundary="Encrypted Boundary"`, sealed[1]))
	}
	w.WriteHeader(status)
	_, _ = w.Write(reply)
}

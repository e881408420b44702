package checks

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// The kernel accepts connections for a server that is stopped.
func TestSSHServerMustGreet(t *testing.T) {
	t.Parallel()
	expect(t, `^critical .*sent no banner`, "timeout: 100ms, tcp: {port: %d, ssh: true}", portOf(listen(t).Addr()))
}

func TestSshdShowsTheKnownKey(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ options, want string }{
		"a key was added":    {"-h $PWD/rsa -h $PWD/ed25519", "rsa"},
		"the key is gone":    {"-h $PWD/ecdsa -h $PWD/ed25519", "ed25519"},
		"no common exchange": {"-h $PWD/rsa -oKexAlgorithms=sntrup761x25519-sha512@openssh.com", ""},
	} {
		t.Run(name, func(t *testing.T) {
			p, keys := monitoringtest.NewPeer(t), map[string]string{}
			for kind, bits := range map[string]string{"rsa": "1024", "ecdsa": "256", "ed25519": "256"} {
				keys[kind] = strings.Fields(p.Run("ssh-keygen -q -N '' -b " + bits + " -t " + kind + " -f " + kind + " && ssh-keygen -lf " + kind))[1]
			}
			p.Serve("Server listening", "env /usr/sbin/sshd -D -e -f /dev/null -oPidFile=none -oListenAddress=127.0.0.1:$PORT "+c.options)
			check := sshServer(keys["rsa"])
			for range 2 {
				r, err := check(t.Context(), netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), p.Port))
				if err != nil || monitoring.HostKeyOf(r[0].Inventory) != keys[c.want] {
					t.Errorf("got %+v, %v", r, err)
				}
			}
		})
	}
}

func TestNegativeSerialNumber(t *testing.T) {
	t.Parallel()
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(0x7f010203), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	der[bytes.Index(der, template.SerialNumber.Bytes())] = 0xff // the library refuses to write it
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	s.StartTLS()
	defer s.Close()
	expect(t, `^ok`, "http: {url: %q, insecure: true}", s.URL)
	expect(t, `^ok`, "tcp: {port: %d, tls: true, insecure: true}", portOf(s.Listener.Addr()))
}

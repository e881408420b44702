package checks

import (
	"compress/gzip"
	"compress/zlib"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const sjisError = "\x83\x47\x83\x89\x81\x5b" // エラー

func page(body string, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(header); i += 2 {
			w.Header().Set(header[i], header[i+1])
		}
		_, _ = io.WriteString(w, body)
	}
}

func packed[W io.WriteCloser](pack func(io.Writer) W, text string) string {
	var b strings.Builder
	w := pack(&b)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func TestHTTPVerdicts(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	s := httptest.NewServer(mux)
	defer s.Close()
	other, welcome := strings.Replace(s.URL, "127.0.0.1", "localhost", 1), packed(gzip.NewWriter, "Welcome")
	for path, h := range map[string]http.Handler{
		"/loop": http.RedirectHandler("/loop", http.StatusFound), "/www": http.RedirectHandler(other+"/none", http.StatusFound),
		"/away": http.RedirectHandler(other+"/echo", http.StatusTemporaryRedirect), "/named": http.RedirectHandler("http://shop.invalid/echo", http.StatusFound),
		"/short": page("<html>", "Content-Length", "5000"), "/big": page(strings.Repeat("x", maxBody) + "Error"),
		"/gzip": page(welcome, "Content-Encoding", "gzip"), "/cut": page(welcome[:len(welcome)-6], "Content-Encoding", "gzip"),
		"/deflate": page(packed(zlib.NewWriter, "Welcome"), "Content-Encoding", "deflate"), "/br": page("x", "Content-Encoding", "br"),
		"/sjis": page(sjisError, "Content-Type", "text/html; charset=Shift_JIS"), "/meta": page("<meta charset=euc-kr>\xbf\xc0\xb7\xf9", "Content-Type", "text/html"),
		"/bare": page("<p>"+sjisError+"</p>", "Content-Type", "text/html"), "/mislabelled": page("エラー", "Content-Type", "text/html; charset=Shift_JIS"),
		"/default": page("<p>"+sjisError+"</p>", "Content-Type", "text/html; charset=UTF-8"),
		"/gbk":     page("<p>\xcf\xb5\xcd\xb3\xce\xac\xbb\xa4</p>", "Content-Type", "text/html"),
		"/utf16":   page("\xff\xfeE\x00r\x00r\x00", "Content-Type", "text/plain"),
		"/nowhere": http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusFound) }),
		"/echo": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, "%s key=%s accept=%s", r.Host, r.Header.Get("X-Key"), r.Header.Get("Accept"))
		}),
	} {
		mux.Handle(path, h)
	}
	for fields, want := range map[string]string{
		`/loop"`: `^critical .*redirects did not end`, `/loop", status: [302]`: `^ok`,
		`/named", no_redirects: true`: `^critical .*status 302, and no_redirects`, `/loop", no_redirects: true, status: [302]`: `^ok`, `/nowhere"`: `^critical .*no valid Location`,
		`/www", reject: x`: `^critical status=404 .*redirected to localhost`, `/away", body: secret`: `^critical .*not followed`,
		`/away", headers: {X-Key: k}, contains: "key= accept=*/*"`:                          `^ok`,
		`/named", headers: {X-Key: k, Host: shop.invalid}, contains: "shop.invalid key=k "`: `^ok`,

		`/short"`: `^critical .*ended early`, `/short", contains: html`: `^critical .*ended early`, `/cut"`: `^critical .*ended early`,
		`/big"`: `^ok`, `/big", reject: Error`: `^unknown .*not searched`, `/big", contains: Error`: `^critical .*as far as it was searched`,
		`/gzip", contains: Welcome`: `^ok`, `/deflate", reject: Welcome`: `^critical .*matches`, `/gzip", method: HEAD`: `^ok`,
		`/gzip", method: HEAD, reject: x`: `^unknown .*no body`, `/br"`: `^ok`, `/br", reject: Error`: `^unknown .*"br"`,
		`/sjis", reject: エラー`: `^critical .*matches`, `/sjis", contains: エラー`: `^ok`, `/bare", reject: エラー`: `^critical .*matches`,
		`/gbk", reject: 系统维护`: `^unknown .*declares no other character set`, `/gbk", reject: Error`: `^ok`, `/bare", reject: 障害`: `^ok`,
		`/default", reject: エラー`:     `^critical .*matches`,
		`/mislabelled", reject: エラー`: `^critical .*matches`, `/meta", contains: 오류`: `^ok`, `/utf16", expect: ^Err$`: `^ok`,
	} {
		t.Run(fields, func(t *testing.T) { expect(t, want, `http: {url: "%s%s}`, s.URL, fields) })
	}
}

// serveTLS returns a server, and its certificate and key for example.com and 127.0.0.1.
func serveTLS(t *testing.T, config *tls.Config) (s *httptest.Server, cert, key []byte) {
	s = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "name=", r.TLS.ServerName) }))
	s.TLS, s.Config.ErrorLog = config, log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	der, err := x509.MarshalPKCS8PrivateKey(s.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return s, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

func TestTLSSettings(t *testing.T) {
	t.Parallel()
	s, cert, key := serveTLS(t, nil)
	expect(t, `^ok`, `http: {url: %q, ca: %q, headers: {Host: "example.com:443"}, contains: name=example.com}`, s.URL, cert)
	expect(t, `^critical .*not shop.invalid`, `http: {url: %q, ca: %q, headers: {Host: shop.invalid}}`, s.URL, cert)
	expect(t, `^unknown .*needs tls`, `tcp: {port: %d, ca: %q}`, portOf(s.Listener.Addr()), cert)

	s, _, _ = serveTLS(t, &tls.Config{ClientAuth: tls.RequireAnyClientCert})
	expect(t, `^critical`, `http: {url: %q, ca: %q}`, s.URL, cert)
	expect(t, `^ok`, `http: {url: %q, ca: %q, client_cert: %[2]q, client_key: %q}`, s.URL, cert, key)

	s, _, _ = serveTLS(t, &tls.Config{MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS10, CipherSuites: []uint16{tls.TLS_RSA_WITH_AES_128_CBC_SHA}}) //nolint:gosec // an old device
	expect(t, `^critical .*handshake`, `http: {url: %q, ca: %q}`, s.URL, cert)
	expect(t, `^ok`, `http: {url: %q, insecure: true}`, s.URL)
	expect(t, `^ok`, `tcp: {port: %d, tls: true, insecure: true}`, portOf(s.Listener.Addr()))
}

func TestProxy(t *testing.T) {
	t.Parallel()
	s, cert, _ := serveTLS(t, nil)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Header.Get("Proxy-Authorization") != "Basic dTpw":
			w.WriteHeader(http.StatusProxyAuthRequired)
		case r.Method != http.MethodConnect:
			fmt.Fprint(w, r.RequestURI)
		default:
			server, err := new(net.Dialer).DialContext(r.Context(), "tcp", s.Listener.Addr().String())
			client, _, errHijack := http.NewResponseController(w).Hijack()
			if err != nil || errHijack != nil {
				t.Error(err, errHijack)
				return
			}
			defer client.Close()
			defer server.Close()
			fmt.Fprint(client, "HTTP/1.1 200 OK\r\n\r\n")
			go func() { _, _ = io.Copy(server, client) }()
			_, _ = io.Copy(client, server)
		}
	}))
	defer proxy.Close()
	for fields, want := range map[string]string{
		`url: "https://example.com/", proxy_user: u, proxy_password: p, contains: name=example.com`:                                          `^ok .*certificate_days`,
		`url: "http://web.invalid/a?b", headers: {Host: shop.invalid}, proxy_user: u, proxy_password: p, contains: "http://web.invalid/a?b"`: `^ok`,

		`url: "https://example.com/"`: `^critical .*through proxy.*407`, `url: "http://web.invalid/"`: `^critical .*407`,
	} {
		expect(t, want, `http: {proxy: %q, ca: %q, %s}`, proxy.URL, cert, fields)
	}
}

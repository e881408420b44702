package checks

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const nginxConfig = `daemon off; pid pid; error_log stderr notice; events {}
http {
	client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
	access_log off; root .; default_type text/html; charset Shift_JIS; gzip_static always; ssl_certificate cert; ssl_certificate_key key;
	server {
		listen 127.0.0.1:PORT;
		location = /fine { return 200 Welcome; }
		location = /down { return 503; }
		location = /moved { return 302 /fine; }
		location = /loop { return 302 /loop; }
		location = /away { return 301 http://127.0.0.5:PORT/down; }
		location = /hangup { return 444; }
		location = /short { add_header Content-Length 5000; chunked_transfer_encoding off; sub_filter a b; keepalive_timeout 0; return 200 '<html>'; }
	}
	server { listen 127.0.0.5:PORT; return 503; }
	server { listen 127.0.0.2:PORT ssl; return 200; }
	server { listen 127.0.0.3:PORT ssl; ssl_protocols TLSv1.2; ssl_ciphers AES256-GCM-SHA384; return 200; }
}`

const makeCertificate = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -days 90"

func write(t *testing.T, p *monitoringtest.Peer, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(p.Dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func succeeds(p *monitoringtest.Peer, line string) bool {
	return p.Run("if ("+line+") >/dev/null 2>&1; then echo yes; fi") != ""
}

// site is a target with Futago's verdict. Differ lists the tools that disagree, and either
// those whose verdict depends on their build. Futago decodes the text, compares
// the length of a body, verifies certificates, and has no data for a search that it could not finish.
type site struct {
	url, contains, reject string
	insecure              bool
	want, differ, either  string
}

func (s site) commands(module int, exporter uint16) map[string]string {
	u, _ := url.Parse(s.url)
	curl := fmt.Sprintf("curl -sfL --compressed --noproxy '*' -m 10 -o body %s", s.url)
	plugin := fmt.Sprintf("/usr/lib/nagios/plugins/check_http -f follow -I %s -p %s -u %s", u.Hostname(), u.Port(), u.Path)
	if u.Scheme == "https" {
		plugin += " -S"
	}
	if s.insecure {
		curl += " -k"
	}
	if s.contains != "" {
		curl, plugin = curl+" && grep -q "+s.contains+" body", plugin+" -s "+s.contains
	}
	if s.reject != "" {
		curl, plugin = curl+" && ! grep -q "+s.reject+" body", plugin+" --invert-regex -r "+s.reject
	}
	return map[string]string{
		"curl": curl, "check_http": plugin,
		"blackbox": fmt.Sprintf("curl -s 'http://127.0.0.1:%d/probe?module=m%d&target=%s' | grep -x 'probe_success 1'", exporter, module, s.url),
	}
}

func TestHTTPAgreesWithOtherTools(t *testing.T) {
	web, exporter := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	t.Parallel()
	at := func(host int, path string) string {
		if host > 1 {
			return fmt.Sprintf("https://127.0.0.%d:%d/", host, web.Port)
		}
		return fmt.Sprintf("http://127.0.0.1:%d%s", web.Port, path)
	}
	sites := []site{
		{url: at(1, "/fine"), want: "ok"},
		{url: at(1, "/fine"), contains: "Welcome", want: "ok"},
		{url: at(1, "/fine"), contains: "Goodbye", want: "critical"},
		{url: at(1, "/fine"), reject: "Welcome", want: "critical"},
		{url: at(1, "/moved"), contains: "Welcome", want: "ok"},
		{url: at(1, "/down"), want: "critical"},
		{url: at(1, "/missing"), want: "critical"},
		{url: at(1, "/loop"), want: "critical"},
		{url: at(1, "/away"), want: "critical"},
		{url: at(1, "/hangup"), want: "critical"},
		{url: at(1, "/short"), want: "critical", differ: "check_http"},
		{url: at(1, "/packed.html"), contains: "Welcome", want: "ok", differ: "check_http blackbox"},
		{url: at(1, "/sjis.html"), contains: "エラー", want: "ok", differ: "curl check_http blackbox"},
		{url: at(1, "/sjis.html"), reject: "エラー", want: "critical", differ: "curl check_http blackbox"},
		{url: at(1, "/big.html"), reject: "Error", want: "unknown", differ: "curl check_http blackbox"},
		{url: at(2, ""), insecure: true, want: "ok"},
		{url: at(2, ""), want: "critical", differ: "check_http"},
		{url: at(3, ""), insecure: true, want: "ok", either: "blackbox"},
		{url: at(6, ""), want: "critical"},
	}
	modules, list := "modules:\n", func(pattern string) []string { return strings.Fields(pattern) }
	for i, s := range sites {
		modules += fmt.Sprintf("  m%d: {prober: http, http: {preferred_ip_protocol: ip4, tls_config: {insecure_skip_verify: %t}, fail_if_body_not_matches_regexp: %q, fail_if_body_matches_regexp: %q}}\n",
			i, s.insecure, list(s.contains), list(s.reject))
	}
	write(t, exporter, "config", modules)
	write(t, web, "config", strings.ReplaceAll(nginxConfig, "PORT", fmt.Sprint(web.Port)))
	write(t, web, "sjis.html", sjisError)
	write(t, web, "big.html", strings.Repeat("x\n", maxBody))
	web.Run(makeCertificate + " && seq -f 'Welcome %g' 100 | gzip >packed.html.gz")
	web.Serve("start worker process", "nginx -p $PWD -c $PWD/config -e stderr")
	exporter.Serve("Listening on", "prometheus-blackbox-exporter --config.file=config --web.listen-address=127.0.0.1:$PORT")
	for i, s := range sites {
		expect(t, "^"+s.want, "http: {url: %q, contains: %q, reject: %q, insecure: %t}", s.url, s.contains, s.reject, s.insecure)
		for tool, line := range s.commands(i, exporter.Port) {
			if agrees := succeeds(web, line) == (s.want == "ok"); tool != s.either && agrees == slices.Contains(list(s.differ), tool) {
				t.Errorf("%+v: %s agrees: %t", s, tool, agrees)
			}
		}
	}
}

func TestSNMPAgreesWithSnmpwalk(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	walk := func(n *futago.Node, oid string) string {
		return fmt.Sprintf("MIBS= SNMP_PERSISTENT_DIR=$PWD snmpwalk -v2c -c public -t 1 -r 1 -Oqn 127.0.0.1:%d %s 2>/dev/null", n.SNMP.Port, oid)
	}
	row := regexp.MustCompile(`(?m)^\.` + ifName + `\.(\d+) "(.*)"$`)
	for _, d := range []*fakeDevice{{}, {most: 10}, {most: 1}, {most: 10, drop: true}, {replyFrom: "127.0.0.66"}} {
		n := d.ports(48).serve(t)
		var want []string
		for _, m := range row.FindAllStringSubmatch(p.Run(walk(n, ifName)), -1) {
			want = append(want, m[1]+" ok +"+m[2])
		}
		slices.Sort(want)
		if len(want) != 48 {
			t.Fatalf("snmpwalk read %q", want)
		}
		expectOn(t, n, "^"+strings.Join(want, "\n")+"$", "snmp: {walk: %s}", ifName)
		expectOn(t, n, "^unknown", "snmp: {walk: %s}", hrStorageSize)
		if !succeeds(p, walk(n, hrStorageSize)) {
			t.Error("snmpwalk fails on a missing OID")
		}
	}
	silent := localNode()
	silent.SNMP = &futago.SNMPAccess{Port: portOf(listenUDP(t).LocalAddr())}
	expectOn(t, silent, "^critical", "timeout: 1s, snmp: {walk: %s}", ifName)
	if succeeds(p, walk(silent, ifName)) {
		t.Error("snmpwalk reads a silent agent")
	}
}

func TestStartTLSAgreesWithOpenSSL(t *testing.T) {
	for name, c := range map[string]struct {
		protocol, ready, serve string
		offered                bool
	}{
		"SMTP":             {"smtp", "is listening", "aiosmtpd -n -d -l 127.0.0.1:$PORT --tlscert cert --tlskey key", true},
		"SMTP without TLS": {"smtp", "is listening", "aiosmtpd -n -d -l 127.0.0.1:$PORT", false},
		"PostgreSQL":       {"postgres", "ready to accept", "postgres -D data -h 127.0.0.1 -k $PWD -l -c ssl_cert_file=$PWD/cert -c ssl_key_file=$PWD/key", true},
	} {
		t.Run(name, func(t *testing.T) {
			p := monitoringtest.NewPeer(t)
			t.Parallel()
			p.Run(makeCertificate)
			if c.protocol == "postgres" {
				p.Run("initdb -N data")
			}
			p.Serve(c.ready, c.serve)
			want := "^critical .*STARTTLS"
			if c.offered {
				want = `^ok .*certificate_days=(89|90)`
			}
			expect(t, want, "tcp: {port: %d, starttls: %s, ca: %q}", p.Port, c.protocol, p.Run("cat cert"))
			if succeeds(p, "openssl s_client -verify_return_error -CAfile cert -connect 127.0.0.1:$PORT -starttls "+c.protocol+" </dev/null") != c.offered {
				t.Error("OpenSSL disagrees")
			}
		})
	}
}

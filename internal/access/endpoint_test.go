package access

import (
	"encoding/json"
	"net/netip"
	"strings"
	"testing"
)

func TestEndpointClient(t *testing.T) {
	e := Endpoint{TrustedProxies: []string{"192.0.2.5", "10.0.0.0/24"}}
	for _, c := range []struct{ peer, header, want string }{
		{"192.0.2.6", "198.51.100.1", "192.0.2.6"},
		{"192.0.2.5", "", "192.0.2.5"},
		{"192.0.2.5", "198.51.100.1, unknown", "192.0.2.5"},
		{"192.0.2.5", "203.0.113.9, 198.51.100.1", "198.51.100.1"},
		{"::ffff:192.0.2.5", "203.0.113.9|[2001:db8::1]:4711, 10.0.0.7", "2001:db8::1"},
	} {
		got := e.Client(netip.MustParseAddr(c.peer), strings.Split(c.header, "|"))
		if got.String() != c.want {
			t.Errorf("%q from %s: got %s, want %s", c.header, c.peer, got, c.want)
		}
	}
}

func TestEndpointValidation(t *testing.T) {
	for doc, valid := range map[string]bool{
		`{"addresses":["[2001:db8::1]:7700","lb.example:443"],"console_url":"https://[2001:db8::1]/"}`: true,
		`{"addresses":["lb.example"]}`:        false,
		`{"addresses":["a'b:1"]}`:             false,
		`{"addresses":["lb:0"]}`:              false,
		`{"console_url":"http://lb"}`:         false,
		`{"console_url":"https://lb/futago"}`: false,
		`{"trusted_proxies":["0.0.0.0/0"]}`:   false,
		`{"trusted_proxies":["proxy"]}`:       false,
		`{"name":"other"}`:                    false,
	} {
		e := Endpoint{Name: EndpointName}
		if err := json.Unmarshal([]byte(doc), &e); err != nil {
			t.Fatal(err)
		}
		if err := e.validate(); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid=%t", doc, err, valid)
		}
	}
}

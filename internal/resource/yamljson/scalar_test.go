package yamljson

import (
	"bytes"
	"net/netip"
	"strings"
	"testing"
)

func TestRead_BinaryDataAsWritten(t *testing.T) {
	type archive struct {
		Zones []byte `json:"zones"`
	}
	want := archive{[]byte("PK\x05\x06\x00\xff")}
	var file bytes.Buffer
	if err := Write(&file, []archive{want}); err != nil {
		t.Fatal(err)
	}
	got, err := ReadOne[archive](file.Bytes())
	if err != nil || !bytes.Equal(got.Zones, want.Zones) {
		t.Errorf("%q gives %q, %v", &file, got.Zones, err)
	}
	_, err = ReadOne[archive]([]byte("zones: not base64"))
	if err == nil || !strings.Contains(err.Error(), "line 1: this value is not Base64") {
		t.Errorf("got %v", err)
	}
}

func TestRead_ShowsTheFormOfAnAddress(t *testing.T) {
	type resource struct {
		Address netip.Prefix `json:"address"`
		Servers []netip.Addr `json:"servers"`
	}
	for file, want := range map[string][]string{
		"address: 192.0.2.21":          {`address: "192.0.2.21" is not`, "192.0.2.21/24"},
		"servers: [192.0.2.1, web1.x]": {`servers: "web1.x" is not an IP address`},
	} {
		_, err := ReadOne[resource]([]byte(file))
		for _, part := range want {
			if err == nil || !strings.Contains(err.Error(), part) {
				t.Errorf("%s: got %v, want %q", file, err, part)
			}
		}
	}
}

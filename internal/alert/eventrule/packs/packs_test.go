package packs

import (
	"cmp"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago"
	"github.com/futago/futago/intake/snmptrap"
	"github.com/futago/futago/intake/syslog"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/trap/mib"
	"github.com/futago/futago/repository"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// receive passes an event of testdata/events.txt through the real decoder.
func receive(text string) *futago.Trap {
	r := &futago.Received{Source: netip.MustParseAddrPort("192.0.2.1:1024"), Raw: []byte(text)}
	if text[0] == '<' {
		trap, _ := syslog.Decode(r, nil)
		return &trap
	}
	p := gosnmp.SnmpPacket{Version: gosnmp.Version2c, Community: "public", PDUType: gosnmp.SNMPv2Trap}
	p.Variables = []gosnmp.SnmpPDU{{Name: "1.3.6.1.2.1.1.3.0", Type: gosnmp.TimeTicks, Value: uint32(1)}}
	text = strings.NewReplacer("E.", "1.3.6.1.4.1.", "M.", "1.3.6.1.2.1.", "S.", "1.3.6.1.6.3.1.1.5.").Replace(text)
	for binding := range strings.FieldsSeq("1.3.6.1.6.3.1.1.4.1.0=" + text) {
		oid, value, _ := strings.Cut(binding, "=")
		v := gosnmp.SnmpPDU{Name: oid, Type: gosnmp.OctetString, Value: value}
		if n, err := strconv.Atoi(value); err == nil {
			v.Type, v.Value = gosnmp.Integer, n
		} else if strings.HasPrefix(value, "1.3.6.") {
			v.Type = gosnmp.ObjectIdentifier
		}
		p.Variables = append(p.Variables, v)
	}
	r.Raw = must(p.MarshalMsg())
	trap, _ := snmptrap.New(snmptrap.Options{}).Decode(r, &futago.IntakeSettings{})
	return &trap
}

func TestEachRuleRaisesAndClears(t *testing.T) {
	config, untested := eventrule.Config{Names: mib.NewTable(nil), Nodes: repository.New(nil, nil)}, map[string]int{}
	for _, p := range All() {
		for _, r := range p.Rules {
			if err := eventrule.Check(r, config.Names); err != nil {
				t.Fatal(err)
			}
			config.Rules, untested[r.Name] = append(config.Rules, must(eventrule.Compile(r))), 1
			if r.Clear != nil {
				untested[r.Name]++
			}
		}
	}
	set := must(eventrule.NewSet(config))
	for line := range strings.Lines(string(must(os.ReadFile("testdata/events.txt")))) {
		if line[0] == '#' {
			continue
		}
		f := strings.Split(line, "|")
		name, key := strings.TrimSpace(f[0]), strings.TrimSpace(f[1])
		for i, text := range f[2:] {
			trap := receive(strings.TrimSpace(text))
			hits := set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: trap}, &compiled.Allowance{})
			untested[name]--
			if name == "-" && len(hits) == 0 {
				continue
			} else if len(hits) != 1 || hits[0].Name != name || hits[0].Key != key || (hits[0].Priority == alert.OK) != (i == 1) {
				t.Errorf("%s: %q gives %+v", name, cmp.Or(trap.Message, trap.Problem), hits)
			}
		}
	}
	for name, n := range untested {
		if n > 0 {
			t.Errorf("%s lacks a sample event", name)
		}
	}
}

func TestRules_ForScope(t *testing.T) {
	if list := must(Rules([]string{"nec-ix", "nec-ix"}, "OSAKA")); len(list) != 1 || list[0].Name != "nec-link-OSAKA" || list[0].On != "OSAKA" {
		t.Errorf("%+v", list)
	}
	if _, err := Rules([]string{"cisco", "acme"}, ""); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("an unknown pack: %v", err)
	}
}

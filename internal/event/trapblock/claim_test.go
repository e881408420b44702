package trapblock_test

import (
	"net/netip"
	"testing"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
)

func decode(from, line string) (*futago.Trap, futago.Key) {
	trap, key := syslog.Decode(&futago.Received{At: 1_763_800_000e9, Source: netip.AddrPortFrom(netip.MustParseAddr(from), 514), Raw: []byte(line)}, nil)
	return &trap, key
}

func TestClaimOf_CoversOnlyWhatIsEqualInBothCopies(t *testing.T) {
	claim := func(from, line string) trapblock.Claim {
		trap, _ := decode(from, line)
		return trapblock.ClaimOf(trap)
	}
	a := claim("192.0.2.1", `<30>1 2025-11-22T08:00:00Z 192.0.2.1 app - - [meta sequenceId="1"] up`)
	b := claim("192.0.2.2", `<30>1 2025-11-22T08:00:01Z 192.0.2.2 app - - [meta sequenceId="2"] up`)
	if a.Content != b.Content || a.Host != b.Host || b.Stamp-a.Stamp != 1e9 || a.Flags != trapblock.UniqueStamp|trapblock.HasCounter {
		t.Errorf("two copies claim %+v and %+v", a, b)
	}
	if c := claim("192.0.2.1", `<30>1 - db1 app - - [meta sequenceId="1"] down`); c.Content == a.Content || c.Host == a.Host || c.Flags != trapblock.HasCounter {
		t.Errorf("another message claims %+v", c)
	}
}

func TestRecipeOf_YieldsTheKey(t *testing.T) {
	for line, want := range map[string]trapblock.Recipe{
		"<30>Nov 22 08:00:00 db1 sshd[7]: accepted\n":              trapblock.KeyRFC3164,
		`<30>1 2025-11-22T08:00:00Z db1 app 7 id [a@1 b="c"] text`: trapblock.KeyRFC5424,
		"\n": trapblock.KeyRFC3164, // without a header, each recipe hashes the raw bytes
	} {
		trap, key := decode("192.0.2.1", line)
		kind, source := trap.Kind, trap.Source.Addr()
		if r := trapblock.RecipeOf(trap, kind, source, key); r != want || r.Key(trap, kind, source) != key {
			t.Errorf("%q has recipe %d, want %d", line, r, want)
		}
		if r := trapblock.RecipeOf(trap, kind, source, futago.Key{1}); r != trapblock.KeyStored {
			t.Errorf("%q has recipe %d for another key", line, r)
		}
	}
}

func TestLoggedClaimOf_IgnoresCounterBeforeUptime(t *testing.T) {
	claim := func(line string) trapblock.Claim {
		trap, key := decode("192.0.2.1", line)
		return trapblock.LoggedClaimOf(trap, trapblock.RecipeOf(trap, trap.Kind, trap.Source.Addr(), key))
	}
	a, b := claim("<187>31: sw9: 3w2d: %LINK-3-UPDOWN: Gi4 down"), claim("<187>908: sw9: 3w2d: %LINK-3-UPDOWN: Gi4 down")
	if a != b || a.Flags != trapblock.HasCounter {
		t.Errorf("two copies claim %+v and %+v", a, b)
	}
	if a == claim("<187>31: sw9: 3w2d: %LINK-3-UPDOWN: Gi5 down") || claim("<13>3: disk failed") == claim("<13>4: disk failed") {
		t.Error("different messages have the same claim")
	}
}

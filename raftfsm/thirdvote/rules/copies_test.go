package rules

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

func TestGoAlone_R10(t *testing.T) {
	both := Copy{Record: rec(4, 2, futago.MemberA, register.Both)}
	met := Side{Copy: both, Met: true}
	agreed := MarkOf(both.Record)
	quiet := Sight{Outside: true}
	for name, c := range map[string]struct {
		sw     Switches
		s      Side
		agreed Mark
		v      Sight
		want   Standing
		ok     bool
		why    Reason
	}{
		"the other one is gone":      {s: met, agreed: agreed, v: quiet, want: Alone, ok: true, why: ReasonGranted},
		"just started":               {s: Side{Copy: both}, agreed: agreed, v: quiet, want: Alone, why: ReasonNotMet},
		"just started, off":          {sw: Switches{R10AnyStart: true}, s: Side{Copy: both}, agreed: agreed, v: quiet, want: Alone, ok: true, why: ReasonGranted},
		"the other one answers":      {s: met, agreed: agreed, v: Sight{Peer: true, Outside: true}, want: Alone, why: ReasonPeerThere},
		"a floating address answers": {s: met, agreed: agreed, v: Sight{Floating: true, Outside: true}, want: Alone, why: ReasonFloatingThere},
		"cut off":                    {s: met, agreed: agreed, want: Alone, why: ReasonIsolated},
		"cut off, blind":             {sw: Switches{R10Blind: true}, s: met, agreed: agreed, want: Alone, ok: true, why: ReasonSwitchedOff},
		// The record may be in this copy alone.
		"half written":       {s: met, v: quiet, want: Wrote, why: ReasonTooSoon},
		"half written, late": {s: met, v: Sight{Outside: true, Over: true}, want: Wrote, ok: true, why: ReasonGranted},
		"given up":           {s: Side{Copy{both.Record, GivenUp}, true}, agreed: agreed, v: quiet, want: Alone, why: ReasonGivenUp},
	} {
		next, why, ok := GoAlone(c.sw, c.s, c.agreed, c.v)
		if next.Standing != c.want || next.Record != c.s.Copy.Record || ok != c.ok || why != c.why {
			t.Errorf("%s: %s, %v, %s", name, next.Standing, ok, why)
		}
	}
}

func TestMayWriteAlone_R10(t *testing.T) {
	alone := Side{Copy: Copy{rec(4, 2, futago.MemberA, register.Both), Alone}}
	if why, ok := MayWriteAlone(Switches{}, alone, Sight{Outside: true}); ok || why != ReasonTooSoon {
		t.Errorf("writes before the other one has noticed: %s", why)
	}
	if _, ok := MayWriteAlone(Switches{R10Hasty: true}, alone, Sight{Outside: true}); !ok {
		t.Error("the switch does nothing")
	}
	if why, ok := MayWriteAlone(Switches{}, alone, Sight{Outside: true, Over: true}); !ok {
		t.Error(why)
	}
	if why, ok := MayWriteAlone(Switches{}, alone, Sight{Outside: true, Over: true, Peer: true}); ok || why != ReasonPeerThere {
		t.Errorf("writes past the other one: %s", why)
	}
}

func TestMayMix_R10(t *testing.T) {
	for s, want := range map[Standing]bool{Together: true, Alone: false, Wrote: false, GivenUp: false} {
		if MayMix(Switches{}, Copy{Standing: s}) != want || !MayMix(Switches{R10Mixed: true}, Copy{Standing: s}) {
			t.Error(s)
		}
	}
}

func TestMeet_R10(t *testing.T) {
	old, newest := rec(4, 2, futago.MemberA, register.Both), rec(5, 3, futago.MemberB, register.Both)
	soloA, soloB := rec(6, 2, futago.MemberA, register.HolderA), rec(7, 4, futago.MemberB, register.HolderB)
	side := func(r register.Record, s Standing) Side { return Side{Copy: Copy{r, s}} }
	none := Side{}
	for name, c := range map[string]struct {
		own, peer Side
		step      Step
		write     register.Record
	}{
		"one record":                         {side(old, Together), side(old, Together), StepNone, register.Record{}},
		"no record":                          {none, none, StepNone, register.Record{}},
		"half written":                       {side(newest, Together), side(old, Together), StepPeer, newest},
		"half written, asked by the other":   {side(old, Together), side(newest, Together), StepOwn, newest},
		"the other one was alone":            {side(newest, Together), side(old, Alone), StepOwn, old},
		"the other one wrote":                {side(old, Alone), side(soloA, Wrote), StepOwn, soloA},
		"it has the record, alone until now": {side(soloA, Wrote), side(soloA, Together), StepOwn, soloA},
		"so has this one":                    {side(soloA, Together), side(soloA, Wrote), StepPeer, soloA},
		"both wrote, the other one alone":    {side(newest, Wrote), side(soloA, Wrote), StepGiveUp, register.Record{}},
		"both wrote alone":                   {side(soloB, Wrote), side(soloA, Wrote), StepKeep, register.Record{}},
		"given up":                           {side(soloA, GivenUp), side(soloB, Wrote), StepGiveUp, register.Record{}},
		"the other one gave up":              {side(soloB, Wrote), side(soloA, GivenUp), StepKeep, register.Record{}},
		"and the one that was kept is lost":  {none, side(soloA, GivenUp), StepStuck, register.Record{}},
		"a new directory":                    {none, side(old, Alone), StepOwn, old},
		"what did the lost one do alone?":    {none, side(old, Together), StepStuck, register.Record{}},
		"and seen from the one that is left": {side(old, Together), none, StepStuck, register.Record{}},
		"which has met it":                   {Side{Copy{old, Together}, true}, none, StepPeer, old},
	} {
		m := Meet(Switches{}, c.own, c.peer)
		if m.Step != c.step || m.Copy.Record != c.write || m.Copy.Standing != Together {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

// Whatever two copies are, the managers come to the same conclusion whoever asks, and
// some steps later they are one record, or one has given up, or nobody can tell.
func TestMeet_Property_Ends(t *testing.T) {
	side := func(t *rapid.T, name string) Side {
		u := func(what string, n uint64) uint64 { return rapid.Uint64Range(0, n).Draw(t, name+" "+what) }
		s := Side{Met: u("met", 1) == 1}
		if v := u("version", 3); v > 0 {
			s.Copy = Copy{rec(v, u("term", 2), "", register.Holders(1+u("holders", 2))), Standing(u("standing", 2))}
			s.Copy.Record.Nonce[1] = byte(u("nonce", 1))
		}
		return s
	}
	rapid.Check(t, func(t *rapid.T) {
		s := [2]Side{side(t, "a"), side(t, "b")}
		for range 8 {
			asks := rapid.IntRange(0, 1).Draw(t, "asks")
			m, other := Meet(Switches{}, s[asks], s[1-asks]), Meet(Switches{}, s[1-asks], s[asks])
			if (m.Step == StepNone) != (other.Step == StepNone) || (m.Step == StepStuck) != (other.Step == StepStuck) ||
				(m.Step == StepKeep) != (other.Step == StepGiveUp) {
				t.Fatalf("%+v: one finds %+v, the other %+v", s, m, other)
			}
			switch m.Step {
			case StepOwn:
				s[asks].Copy = m.Copy
			case StepPeer:
				s[1-asks].Copy = m.Copy
			case StepNone:
				if !s[0].Copy.Record.Same(s[1].Copy.Record) {
					t.Fatalf("%+v are one record", s)
				}
				return
			default:
				return
			}
		}
		t.Fatalf("%+v do not come together", s)
	})
}

func TestCopy_JSON(t *testing.T) {
	r := rec(4, 2, futago.MemberA, register.HolderA)
	for _, want := range []Copy{{}, {r, Together}, {r, Alone}, {r, Wrote}, {r, GivenUp}} {
		b, err := json.Marshal(want)
		if err != nil {
			t.Fatal(err)
		}
		var got Copy
		if err := json.Unmarshal(b, &got); err != nil || got != want {
			t.Errorf("%s: %+v, %v", b, got, err)
		}
	}
	if err := new(Standing).UnmarshalText([]byte("elsewhere")); err == nil {
		t.Error("an unknown standing was read")
	}
}

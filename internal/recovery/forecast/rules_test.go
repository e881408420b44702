package forecast

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

var identities = map[parts]register.Identity{managerA: {0xa}, managerB: {0xb}}

// byRules finds out by the rules of the third vote who can lead a world with a
// register and have writes acknowledged: each manager tries, as the leader of the
// present term if it is, and else as a candidate for the next.
func byRules(w world) (can parts) {
	const term = 7
	rec := register.Record{
		Version: 1, Nonce: register.Nonce{1}, Term: term, Holders: register.Holders(w.holders),
		IdentityA: identities[managerA], IdentityB: identities[managerB],
	}
	for _, m := range (w.up & managers).each() {
		l := rules.Local{Self: futago.MemberA, Identity: identities[m], Term: term, Admitted: true}
		if m == managerB {
			l.Self = futago.MemberB
		}
		if w.alone && w.leader == m {
			l.Solo = term
		}
		peer := w.up.has(together)
		if l.Leader = w.leader == m; !l.Leader {
			l.Term = term + 1
			votes := 1
			if peer && w.holders.has(m) { // its log is no older than the other's
				votes++
			}
			if w.up.has(thirdVote) {
				if v := rules.Vote(rules.Switches{}, l, rec, l.Term); v.Granted || v.Write {
					votes++
					next := v.Change.Next
					next.Version, next.Nonce = rec.Version+1, register.Nonce{2}
					l.Solo, _ = rules.GrantSolo(rules.Switches{}, l, v.Change, rules.Done)
					rec = next
				}
			}
			if l.Leader = votes >= 2; !l.Leader {
				continue
			}
		}
		if !peer && !rules.HoldsSolo(rules.Switches{}, l, l.Term) && w.up.has(thirdVote) {
			if ch, _, ok := rules.PrepareSolo(rules.Switches{}, l, rec); ok {
				l.Solo, _ = rules.GrantSolo(rules.Switches{}, l, ch, rules.Done)
			}
		}
		answer := rules.Answer(rules.Switches{}, l, rules.Append, l.Term, 1, rules.Proof{Read: w.up.has(thirdVote), Term: l.Term})
		if peer || answer.Act == rules.ActGood {
			can |= m
		}
		// The others try on the record as it was.
		rec.Version, rec.Term, rec.VotedFor, rec.Holders = 1, term, "", register.Holders(w.holders)
	}
	return can
}

// recorded reports whether nothing is left to be written into the register.
func recorded(w world) bool {
	leader, other := w.leader, managers&^w.leader
	l := rules.Local{Self: futago.MemberA, Identity: identities[leader], Term: 8, Leader: true}
	if leader == managerB {
		l.Self = futago.MemberB
	}
	rec := register.Record{Version: 1, Term: 8, VotedFor: l.Self, Holders: register.Holders(w.holders), IdentityA: identities[managerA], IdentityB: identities[managerB]}
	switch {
	case !w.up.has(together):
		return w.alone && rec.Holders.Only(l.Self)
	case w.up.has(thirdVote):
		more, _ := rules.NeedsReadmission(l, rec, identities[other])
		return !more && !w.alone
	default:
		return true // it cannot be written
	}
}

// TestWorld_AgreesWithTheRules strikes a cluster again and again, and lets parts
// come back. Whenever it has settled, exactly those can lead who may by the rules.
func TestWorld_AgreesWithTheRules(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := world{register: true, up: together | thirdVote, intact: managers, holders: managers, leader: managerA}
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			if rapid.Bool().Draw(t, "back") {
				w = w.back(rapid.SampledFrom([]parts{managerA, managerB, thirdVote, link}).Draw(t, "part") & (w.intact | thirdVote | link))
			} else {
				f := rapid.SampledFrom(faults).Draw(t, "fault")
				if f.Part == futago.PartDisk && rapid.IntRange(0, 9).Draw(t, "mercy") > 0 {
					f.Part = futago.PartHost // or there is soon nothing left
				}
				w, _ = w.strike(f)
			}
			want := byRules(w)
			to := w.settle()
			var got parts
			for _, x := range to {
				got |= x.leader
			}
			if got&^want != 0 || (got == 0) != (want == 0) {
				t.Fatalf("%+v: %b may lead, by the rules %b", w, got, want)
			}
			// Without a link each of those who can may be first.
			if !w.up.has(together) && got != want {
				t.Fatalf("%+v, cut: %b may lead, by the rules %b", w, got, want)
			}
			w = rapid.SampledFrom(to).Draw(t, "chance")
			if w.leader != 0 && !recorded(w) {
				t.Fatalf("%+v: the register would be written once more", w)
			}
		}
	})
}

package command

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"flag"
	"hash/crc32"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

var update = flag.Bool("update", false, "write the golden files anew; only for entries that are new")

var sameNet = cmp.Options{
	cmpopts.EquateComparable(netip.Addr{}, netip.AddrPort{}, netip.Prefix{}),
	cmpopts.EquateEmpty(),
}

func testID(n byte) ID { return ID{0x10, 0x20, 14: n, 15: n} }

// examples holds one full value of every type of the catalogue.
func examples() map[string]Entry {
	at := time.Date(2026, 11, 22, 3, 4, 5, 678901234, time.UTC)
	meta := Meta{ID: testID(1), At: at, By: "alice"}
	fold := futago.DedupRule{Mode: futago.ModeWindow, Window: futago.Duration(time.Minute), PairWithin: futago.Duration(time.Second), Fold: 0}
	return map[string]Entry{
		"trapbatch": &TrapBatch{
			Member: futago.MemberB, Spool: testID(2), First: 77, Watermark: 1_763_780_645_000_000_000, ProposedAt: 1_763_780_646_000_000_000,
			Bodies: []Body{
				{Key: futago.Key{1, 2, 3}, Kind: futago.KindSyslog, Source: netip.MustParseAddr("192.0.2.7"), Severity: 3, Trap: []byte("encoded")},
				{Key: futago.Key{4}, Kind: futago.KindSNMPTrap, Source: netip.MustParseAddr("2001:db8::1"), Severity: 6},
			},
			Copies: []Copy{{Body: 0, At: 1_763_780_645_500_000_000}, {Body: 1, At: 1_763_780_645_400_000_000}, {Body: 0, At: 1_763_780_645_500_000_001}},
		},
		"putintakesettings": &PutIntakeSettings{Meta: meta, Settings: futago.IntakeSettings{
			Revision: 4,
			Dedup:    map[futago.Kind]futago.DedupRule{futago.KindSyslog: futago.DefaultDedupRule(), futago.KindSNMPTrap: fold},
			Sources: []futago.SourceRule{{
				Source: netip.MustParsePrefix("192.0.2.0/24"), Kinds: []futago.Kind{futago.KindSyslog}, Charset: "shift_jis", Dedup: &fold,
			}},
			Communities:      []string{"public"},
			SNMPUsers:        []futago.SNMPUser{{Name: "op", Auth: "SHA-256", AuthPass: "sealed:abc", Priv: "AES", PrivPass: "sealed:def"}},
			CustomTrapTokens: []string{"00ff"}, TimeZone: "Asia/Tokyo",
		}},
		"putuser": &PutUser{Meta: meta, Create: true, User: futago.User{
			Name: "bob", Role: futago.RoleOperator, PasswordHash: "$argon2id$v=19$m=65536,t=3,p=2$c2FsdA$aGFzaA", CreatedAt: at,
		}},
		"deleteuser": &DeleteUser{Meta: meta, Name: "bob"},
		"puttoken": &PutToken{Meta: meta, Token: futago.Token{
			ID: "t1", Name: "ci", Role: futago.RoleViewer, SecretHash: "abcd", CreatedBy: "alice", CreatedAt: at, ExpiresAt: at.Add(time.Hour),
		}},
		"deletetoken": &DeleteToken{Meta: meta, TokenID: "t1"},
		"report":      &Report{Meta: meta, Member: futago.MemberA, Topic: "spool-overflow", Severity: futago.SeverityWarning, Message: "12 traps were lost"},
		"recordswitch": &RecordSwitch{Meta: meta, Switch: futago.Switch{
			Term: 7, From: futago.MemberA, To: futago.MemberB, At: at, Cause: futago.CauseDied, Detail: "killed by signal 9",
			Detect: futago.Duration(3 * time.Millisecond), Elect: futago.Duration(160 * time.Millisecond),
			Barrier: futago.Duration(12 * time.Millisecond), Address: futago.Duration(7 * time.Millisecond),
		}},
		"putmaintenance": &PutMaintenance{Meta: meta, Maintenance: futago.Maintenance{
			Member: futago.MemberB, Until: at.Add(2 * time.Hour), By: "alice", Reason: "new power supply",
		}},
		"endmaintenance": &EndMaintenance{Meta: meta, Member: futago.MemberB},
		"orderruns": &OrderRuns{Meta: meta, Nodes: []futago.FacilityID{"web1", "web2"}, Batch: futago.RunBatch{
			Name: "k3f9x2m7", StartBefore: at.Add(time.Minute), Order: futago.RunOrder{
				Session: "s1", Job: "backup", Command: "sh -e", Script: "echo $A\n", Task: json.RawMessage(`{"http":{}}`), User: "op", Login: true, Directory: "/srv",
				Env: map[string]string{"A": "b"}, KeepOutput: 4096, OutputFile: "out.log", AppendFile: true, StopCommand: "halt", Grace: futago.Duration(time.Second),
			},
		}},
		"startrun": &StartRun{Meta: meta, Start: futago.RunStart{Run: "k3f9x2m7:web1", Facility: "web1", Request: "r1", Instance: "i1", At: at}},
		"endrun": &EndRun{Meta: meta, Result: futago.RunResult{
			Run: "k3f9x2m7:web1", Facility: "web1", Request: "r1", End: futago.RunSignalled, ExitCode: 1, Signal: "KILL", Detail: "a stop was ordered",
			StartedAt: at, EndedAt: at.Add(time.Second), Elapsed: futago.Duration(time.Second),
			Stdout: futago.Output{Size: 9000, Tail: []byte{0, 255}}, Stderr: futago.Output{Size: 1, Tail: []byte("x")},
		}},
		"stopruns": &StopRuns{Meta: meta, Name: "k3f9x2m7", Force: true},
		"tidyruns": &TidyRuns{Meta: meta, Before: at.Add(-time.Hour), Limit: 1000},
		"putcalendar": &PutCalendar{Meta: meta, Calendar: futago.Calendar{
			Name: "office", Description: "when people are there", TimeZone: "Asia/Tokyo", From: 20_819, Until: 21_183, Workweek: "mon-sat",
			Holidays: []string{"japan"}, Rules: []futago.CalendarRule{
				{Days: []string{"last business day"}, Hours: []string{"13:00-26:00"}, Closed: true, Note: "stocktaking"}, {},
			},
		}},
		"deletecalendar": &DeleteCalendar{Meta: meta, Name: "office"},
		"putjobunit":     &PutJobUnit{Meta: meta, Unit: unitExample()},
		"deletejobunit":  &DeleteJobUnit{Meta: meta, Unit: "nightly"},
		"putjobqueue":    &PutJobQueue{Meta: meta, Queue: futago.JobQueue{Name: "tapes", Places: 2}},
		"deletejobqueue": &DeleteJobQueue{Meta: meta, Name: "tapes"},
		"startsession": &StartSession{Meta: meta, Session: futago.JobSession{
			ID: "k3f9x2m7", Unit: unitExample(), Job: "dump", Given: map[string]string{"DAY": "2026-11-22"}, StartedAt: at, Day: "2026-11-22",
			Trigger: futago.JobTrigger{Kind: "job", By: "alice", Values: map[string]string{"a": "b"}, Run: "s1~part~1"},
			Clock:   map[futago.ClockTime]time.Time{"23:00": at.Add(time.Hour)},
		}},
		"operatesession": &OperateSession{Meta: meta, Operation: futago.JobOperation{
			Session: "k3f9x2m7", Job: "dump", Verb: futago.JobVerbEnd, Value: new(3), Nodes: []futago.FacilityID{"db1"}, By: "alice", Comment: "the tape is full",
		}},
		"puttrigger": &PutTrigger{Meta: meta, Trigger: futago.Trigger{
			Name: "close", Description: "each evening", Start: futago.JobStart{Unit: "nightly", Variables: map[string]string{"DAY": "{{trigger.date}}"}},
			Schedule: &futago.Schedule{Cron: "0 23 * * *", Calendar: "office", TimeZone: "Asia/Tokyo"}, Late: futago.Duration(time.Minute), Each: true, Alone: true,
			Limit: &futago.TriggerLimit{Sessions: 2, Within: futago.Duration(time.Hour)}, Revision: 3,
		}},
		"deletetrigger": &DeleteTrigger{Meta: meta, Name: "close"},
		"steptrigger": &StepTrigger{
			Meta: meta, File: &FileMark{Journal: "k3f9", Number: 7}, Reports: []string{"trigger close: it starts nothing now"},
			State: futago.TriggerState{
				Trigger: "close", Step: 9, Seen: at, Done: []futago.Period{{From: at.Add(-time.Hour), Until: at}}, Event: 41, Started: []time.Time{at}, Session: "k3f9x2m7",
				LeftOut: &futago.TriggerLeftOut{Count: 3, Since: at, Why: "session a has not ended"}, Problem: "unit \"nightly\" does not exist",
			},
			Session: &futago.JobSession{ID: "k3f9x2m7", Unit: unitExample(), StartedAt: at, Day: "2026-11-22", Trigger: futago.JobTrigger{Kind: "schedule", By: "close"}},
		},
		"putgroup":    &PutGroup{Meta: meta, Group: groupExample()},
		"deletegroup": &DeleteGroup{Meta: meta, Name: "files"},
		"stepgroup": &StepGroup{
			Meta: meta, Term: 7, Reports: []string{"it goes to host b: smbd has ended on host a"},
			State: futago.GroupState{
				Group: "files", Step: 9, Wanted: true, Awaits: true, Host: futago.MemberA, Grant: 4, Leaving: true, To: futago.MemberB, Within: futago.Duration(time.Minute),
				Event: futago.GroupFailover, Since: at, Why: "smbd has ended", By: "a", Moves: 1, Failed: []futago.GroupFailure{{Host: futago.MemberA, At: at, Why: "smbd has ended", Grant: 3, Lost: true}},
			},
		},
		"stepgrouphost": &StepGroupHost{
			Meta: meta, Term: 7, Reports: []string{"it runs no groups any more"},
			State: futago.GroupHostState{Host: futago.MemberA, Step: 3, Barred: true, Final: futago.FinalReboot, Since: at, Why: "smbd has ended", By: "a"},
		},
		"passevents":   &PassEvents{Meta: meta, Event: 4711, Steps: map[string]uint64{"mend": 3}},
		"advancejobs":  &AdvanceJobs{Meta: meta},
		"tidysessions": &TidySessions{Meta: meta, Before: at.Add(-time.Hour), Limit: 20},
		"putagent": &PutAgent{
			Meta: meta,
			Agent: futago.Agent{
				ID: "00112233445566778899aabbccddeeff", Name: "web1", Facilities: []futago.FacilityID{"WEB1", "SHOP"},
				EnrolledAt: at, EnrolledBy: "alice", ExpiresAt: at.Add(365 * 24 * time.Hour),
			},
			Token: &futago.AgentToken{ID: "t2", Agents: 12, Facilities: []futago.FacilityID{"WEB1", "SHOP"}, CreatedBy: "alice", ExpiresAt: at.Add(time.Hour)},
		},
		"deleteagent": &DeleteAgent{Meta: meta, AgentID: "00112233445566778899aabbccddeeff"},
		"replay": &Replay{Meta: meta, Batch: futago.ReplayBatch{
			History: "00112233445566778899aabbccddeeff", Member: futago.MemberA, After: 4710, Through: 4713, Summary: "all of it",
			Events: []futago.ReplayedEvent{
				{Into: 4720, Key: futago.Key{1}, Copies: []futago.Copies{{Member: futago.MemberA, Count: 2, First: at, Last: at.Add(time.Second)}}},
				{At: at, Key: futago.Key{2}, Kind: futago.KindSyslog, Severity: 3, Source: netip.MustParseAddr("192.0.2.7"), Once: true, Trap: []byte("encoded")},
			},
		}},
		"changerepository": &ChangeRepository{Meta: meta, Revision: 7, Change: futago.RepositoryChange{
			Remove: []futago.FacilityID{"OLD", "web0"},
			Nodes: []futago.Node{{
				ID: "web1", Name: "Web 1", Description: "the first one", Platform: futago.PlatformLinux, HostNames: []string{"web1.example.com", "www"},
				Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.11"), netip.MustParseAddr("2001:db8::11")}, Unmanaged: true, AwakePort: 24006,
				JobPriority: 16, JobSlots: 2, Variables: map[string]string{"RACK": "7"}, Notes: "two\nlines",
				SNMP: &futago.SNMPAccess{
					Port: 161, Version: "3", Community: "sealed:a", Timeout: futago.Duration(5 * time.Second), Retries: 3,
					User: &futago.SNMPUser{Name: "ops", Auth: "SHA", AuthPass: "sealed:b", Priv: "AES", PrivPass: "sealed:c"},
				},
				SSH:   &futago.SSHAccess{Port: 22, User: "root", Password: "sealed:d", PrivateKey: "sealed:e", Passphrase: "sealed:f"},
				WinRM: &futago.WinRMAccess{Port: 5986, TLS: true, User: "Administrator", Password: "sealed:g"},
			}},
			Scopes: []futago.Scope{{ID: "WEB", Name: "Web servers", Description: "all of them", Parent: "SHOP", Nodes: []futago.FacilityID{"web1"}}},
		}},
		"putregistration": &PutRegistration{Meta: meta, Registration: futago.Registration{Revision: 3, Rules: []futago.RegistrationRule{{
			Subnet: netip.MustParsePrefix("192.0.2.0/24"), HostName: "web*", ID: "web-{nnn}", Platform: futago.PlatformLinux, Scopes: []futago.FacilityID{"WEB"},
		}}}},
	}
}

// unitExample has every field of a unit in one place or another.
func unitExample() futago.JobUnit {
	text, minute := "x", futago.Duration(time.Minute)
	job := func(id futago.JobID, f func(*futago.Job)) futago.Job {
		j := futago.Job{ID: id}
		f(&j)
		return j
	}
	return futago.JobUnit{
		TimeZone: "Asia/Tokyo", Revision: 3,
		Variables: []futago.JobVariable{
			{Name: "DAY", Value: &text, Ask: "Which day", Type: futago.JobTypeText, Choices: []string{text}}, {Name: "FILE", Job: "dump", Pattern: "wrote (.*)"},
		},
		Job: futago.Job{ID: "nightly", Name: "Nightly", Description: "closes the shop", DecidedBy: []futago.JobID{"dump"}, Jobs: []futago.Job{
			job("dump", func(j *futago.Job) {
				j.When = &futago.JobCondition{Any: []futago.JobCondition{
					{Time: "23:00"},
					{Elapsed: minute},
					{Variable: "DAY", Is: &text},
					{Variable: "DAY", Not: &text},
					{All: []futago.JobCondition{{Unit: "daily", Job: "close", Within: minute, Ended: []futago.JobStatus{futago.JobAny}, Values: "0"}}},
				}}
				j.Hold, j.Skip, j.Calendar, j.Queue, j.On, j.Nodes, j.StartWithin = true, true, "weekdays", "tapes", "db", futago.JobOnFailover, minute
				j.Run = &futago.JobCommand{
					Command: "sh", Script: "dump", User: "op", Login: true, Directory: "/srv", Env: map[string]string{"A": "b"}, KeepOutput: 9,
					OutputFile: "out", AppendFile: true, StopCommand: "halt", Grace: minute,
				}
				j.Ends = &futago.JobEnds{Normal: "0", Warning: "1..3"}
				j.Repeat = &futago.JobRepeat{Times: 3, Interval: minute, Until: []futago.JobStatus{futago.JobNormal}}
				j.Deadlines = []futago.JobDeadline{{Must: "end", Time: "29:30", Elapsed: minute, Running: minute, Else: futago.JobVerbStop}}
				j.IfSkipped, j.IfUnmet, j.IfUnknown = 1, new(2), new(3)
			}),
			job("file", func(j *futago.Job) {
				j.File = &futago.JobFile{Path: "/x", Event: "created", Settled: minute, Timeout: minute}
			}),
			job("copy", func(j *futago.Job) {
				j.Transfer = &futago.JobTransfer{From: "db1", Path: "/x", Directory: "/y", Mode: "0644", User: "op", Step: "send", Sender: "n"}
			}),
			job("call", func(j *futago.Job) {
				j.HTTP = &futago.JobHTTP{URL: "https://x", Method: "POST", Headers: map[string]string{"A": "b"}, Body: "b", Timeout: minute}
			}),
			job("look", func(j *futago.Job) { j.Monitor = &futago.JobMonitor{Name: "ping"} }),
			job("ask", func(j *futago.Job) { j.Approval = &futago.JobApproval{Question: "Go on?", Users: []string{"mai"}} }),
			job("part", func(j *futago.Job) {
				j.Start = &futago.JobStart{Unit: "daily", Job: "close", Variables: map[string]string{"A": "b"}}
			}),
		}},
	}
}

// TestGolden holds the form of every entry still: what an older version wrote
// must be read for ever, so these files are never written anew for a type that
// has been released.
func TestGolden(t *testing.T) {
	for name, e := range examples() {
		t.Run(name, func(t *testing.T) {
			golden(t, name+".entry", mustEncode(t, e), func(b []byte) any { return mustDecode(t, b) }, e)
		})
	}
	for name, tr := range trapExamples() {
		t.Run(name, func(t *testing.T) {
			golden(t, name+".trap", AppendTrap(nil, &tr), func(b []byte) any {
				got, err := DecodeTrap(b)
				if err != nil {
					t.Fatal(err)
				}
				return got
			}, tr)
		})
	}
}

func golden(t *testing.T, file string, got []byte, decode func([]byte) any, want any) {
	t.Helper()
	path := filepath.Join("testdata", file)
	if *update {
		if err := os.WriteFile(path, []byte(hex.Dump(got)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	dump, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(dump) != hex.Dump(got) {
		t.Errorf("the form changed:\n%s", cmp.Diff(string(dump), hex.Dump(got)))
	}
	if diff := cmp.Diff(want, decode(undump(t, string(dump))), sameNet); diff != "" {
		t.Errorf("the old form reads as something else (-want +got):\n%s", diff)
	}
}

// undump is the inverse of hex.Dump.
func undump(t *testing.T, dump string) []byte {
	t.Helper()
	var out []byte
	for line := range strings.Lines(dump) {
		hexPart, _, _ := strings.Cut(line, "|")
		for _, f := range strings.Fields(hexPart)[1:] {
			b, err := hex.DecodeString(f)
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, b...)
		}
	}
	return out
}

func mustEncode(t testing.TB, e Entry) []byte {
	t.Helper()
	b, err := Encode(e)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func mustDecode(t testing.TB, b []byte) Entry {
	t.Helper()
	e, err := Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestDecode_Damaged(t *testing.T) {
	for name, e := range examples() {
		good := mustEncode(t, e)
		for bit := range len(good) * 8 {
			b := bytes.Clone(good)
			b[bit/8] ^= 1 << (bit % 8)
			if _, err := Decode(b); futago.CodeOf(err) != futago.CodeCorrupt {
				t.Fatalf("%s with bit %d flipped: %v", name, bit, err)
			}
		}
		for n := range good {
			if _, err := Decode(good[:n]); futago.CodeOf(err) != futago.CodeCorrupt {
				t.Fatalf("%s cut to %d bytes: %v", name, n, err)
			}
		}
	}
}

func seal(typ, version byte, needs, payload string) []byte {
	b := append([]byte{typ, version, byte(len(needs))}, needs...)
	b = append(b, payload...)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)))
}

func TestDecode_Newer(t *testing.T) {
	tests := []struct {
		name string
		b    []byte
		want []string
	}{
		{"unknown type", seal(200, 1, "3.2.1", "whatever"), []string{"type 200", "version 1", "Futago 3.2.1 or newer"}},
		{"newer version", seal(byte(TypePutUser), 9, "2.0.0", "{}"), []string{"PutUser", "version 9", "Futago 2.0.0 or newer"}},
		{"unknown field", seal(byte(TypeDeleteUser), 1, "0.1.0", `{"name":"x","colour":"red"}`), []string{"DeleteUser", "colour"}},
		{"more after the end", seal(byte(TypeDeleteUser), 1, "0.1.0", `{"name":"x"}{}`), []string{"DeleteUser"}},
		{"no version known", seal(200, 1, "", ""), []string{"a newer version"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := Decode(tt.b)
			if futago.CodeOf(err) != futago.CodeIncompatible {
				t.Fatalf("got %v", err)
			}
			for _, w := range tt.want {
				if !strings.Contains(err.Error(), w) {
					t.Errorf("%q does not name %q", err, w)
				}
			}
		})
	}
}

func TestEncode_Refuses(t *testing.T) {
	ok := func() *TrapBatch { return examples()["trapbatch"].(*TrapBatch) }
	batch := func(change func(*TrapBatch)) Entry { b := ok(); change(b); return b }
	tests := map[string]Entry{
		"third vote as member": batch(func(b *TrapBatch) { b.Member = futago.MemberW }),
		"no spool":             batch(func(b *TrapBatch) { b.Spool = ID{} }),
		"sequence 0":           batch(func(b *TrapBatch) { b.First = 0 }),
		"sequence overflow":    batch(func(b *TrapBatch) { b.First = 1<<64 - 2 }),
		"body out of range":    batch(func(b *TrapBatch) { b.Copies[0].Body = 2 }),
		"zone":                 batch(func(b *TrapBatch) { b.Bodies[0].Source = netip.MustParseAddr("fe80::1%eth0") }),
		"mapped address":       batch(func(b *TrapBatch) { b.Bodies[0].Source = netip.MustParseAddr("::ffff:192.0.2.1") }),
		"internal kind":        batch(func(b *TrapBatch) { b.Bodies[0].Kind = futago.KindInternal }),
		"severity":             batch(func(b *TrapBatch) { b.Bodies[0].Severity = 8 }),
		"clear secret": &PutIntakeSettings{Settings: futago.IntakeSettings{
			SNMPUsers: []futago.SNMPUser{{Name: "x", AuthPass: "hunter22"}},
		}},
		"clear secret of a node": &ChangeRepository{Change: futago.RepositoryChange{
			Nodes: []futago.Node{{ID: "x", SSH: &futago.SSHAccess{User: "u", Passphrase: "hunter2"}}},
		}},
		"year 10000":        &DeleteUser{Meta: Meta{At: time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC)}},
		"unreadable prefix": &PutIntakeSettings{Settings: futago.IntakeSettings{Dedup: map[futago.Kind]futago.DedupRule{99: {}}}},
	}
	for name, e := range tests {
		t.Run(name, func(t *testing.T) {
			if b, err := Encode(e); futago.CodeOf(err) != futago.CodeInvalid {
				t.Errorf("got %d bytes, %v", len(b), err)
			}
		})
	}
}

func genBatch() *rapid.Generator[*TrapBatch] {
	return rapid.Custom(func(t *rapid.T) *TrapBatch {
		b := &TrapBatch{
			Member: rapid.SampledFrom([]futago.MemberID{futago.MemberA, futago.MemberB}).Draw(t, "member"),
			Spool:  testID(9), First: rapid.Uint64Range(1, 1<<60).Draw(t, "first"),
			Watermark: rapid.Int64().Draw(t, "watermark"), ProposedAt: rapid.Int64().Draw(t, "proposed"),
		}
		for range rapid.IntRange(0, 5).Draw(t, "bodies") {
			src := netip.AddrFrom4([4]byte(rapid.SliceOfN(rapid.Byte(), 4, 4).Draw(t, "v4")))
			if rapid.Bool().Draw(t, "v6") {
				src = netip.AddrFrom16([16]byte(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "addr"))).Unmap()
			}
			b.Bodies = append(b.Bodies, Body{
				Key:      futago.Key(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "key")),
				Kind:     rapid.SampledFrom([]futago.Kind{1, 2, 3}).Draw(t, "kind"),
				Source:   src,
				Severity: futago.Severity(rapid.IntRange(0, 7).Draw(t, "severity")),
				Trap:     rapid.SliceOfN(rapid.Byte(), 0, 300).Draw(t, "trap"),
			})
		}
		if len(b.Bodies) > 0 {
			for range rapid.IntRange(0, 9).Draw(t, "copies") {
				b.Copies = append(b.Copies, Copy{
					Body: uint32(rapid.IntRange(0, len(b.Bodies)-1).Draw(t, "body")), At: rapid.Int64().Draw(t, "at"),
				})
			}
		}
		return b
	})
}

func TestTrapBatch_RoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := genBatch().Draw(t, "batch")
		b, err := Encode(want)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Decode(b)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(Entry(want), got, sameNet); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestJSON_TimeZones(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 6, time.FixedZone("", 9*3600))
	e := mustDecode(t, mustEncode(t, &PutToken{Meta: Meta{At: at}, Token: futago.Token{CreatedAt: at}})).(*PutToken)
	if e.At.Location() != time.UTC || e.Token.CreatedAt.Location() != time.UTC || !e.At.Equal(at) || !e.Token.ExpiresAt.IsZero() {
		t.Errorf("got %v, %v, %v", e.At, e.Token.CreatedAt, e.Token.ExpiresAt)
	}
}

func TestID(t *testing.T) {
	id := ID{0x12, 0x34, 0x56, 0x78, 0x9a, 0xbc, 0xde, 0xf0, 1, 2, 3, 4, 5, 6, 7, 8}
	if got := id.String(); got != "12345678-9abc-def0-0102-030405060708" {
		t.Errorf("got %s", got)
	}
	if got, err := ParseID(id.String()); err != nil || got != id {
		t.Errorf("got %v, %v", got, err)
	}
	for _, s := range []string{"", "12345678-9abc-def0-0102-03040506070", "12345678+9abc-def0-0102-030405060708", "1234567g-9abc-def0-0102-030405060708"} {
		if _, err := ParseID(s); err == nil {
			t.Errorf("%q was taken", s)
		}
	}
}

func FuzzDecode(f *testing.F) {
	for _, e := range examples() {
		b := mustEncode(f, e)
		f.Add(b[:len(b)-trailerSize])
	}
	f.Add([]byte{200, 1, 1, 'x'})
	f.Fuzz(func(t *testing.T, body []byte) {
		// The checksum would keep the fuzzer out of everything behind it.
		b := binary.LittleEndian.AppendUint32(bytes.Clone(body), crc32.Checksum(body, castagnoli))
		e, err := Decode(b)
		if err != nil {
			if c := futago.CodeOf(err); c != futago.CodeCorrupt && c != futago.CodeIncompatible {
				t.Fatalf("code %q: %v", c, err)
			}
			return
		}
		again, err := Encode(e)
		if _, batch := e.(*TrapBatch); !batch && err != nil {
			return // a date or a secret that Encode refuses and no proposer wrote
		}
		if err != nil {
			t.Fatal(err)
		}
		e2, err := Decode(again)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(e, e2, sameNet); diff != "" {
			t.Fatal(diff)
		}
	})
}

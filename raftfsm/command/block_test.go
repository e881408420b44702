package command

import (
	"reflect"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/trap/trapblock"
)

func framedBatch() *TrapBatch {
	return &TrapBatch{
		Member: futago.MemberA, Spool: ID{1}, First: 1,
		Bodies: []Body{{Kind: futago.KindSyslog, Trap: []byte{}}, {Kind: futago.KindSNMPTrap, Trap: []byte{}}}, Copies: []Copy{{1, 5}, {0, 4}},
		Block: trapblock.Batch{Frame: []byte("not read here"), Claims: []trapblock.Claim{
			{Content: futago.Key{9}, Host: 1 << 63, Stamp: -7, Flags: trapblock.HasCounter, Recipe: trapblock.KeyRaw, Framed: true},
			{Host: 3, Stamp: 1 << 62, Flags: trapblock.UniqueStamp},
		}},
	}
}

func TestBlockForm(t *testing.T) {
	data, err := Encode(framedBatch())
	if err != nil {
		t.Fatal(err)
	}
	if in, _ := Inspect(data); in.Version != 2 || in.Needs != "0.3.0" {
		t.Errorf("an earlier release would read it: %+v", in)
	}
	if got, err := Decode(data); err != nil || !reflect.DeepEqual(got, framedBatch()) {
		t.Errorf("got %+v, %v", got, err)
	}
	for name, spoil := range map[string]func(*TrapBatch){
		"a claim is missing":       func(b *TrapBatch) { b.Block.Claims = b.Block.Claims[:1] },
		"the frame is missing":     func(b *TrapBatch) { b.Block.Frame = nil },
		"a trap is beside a frame": func(b *TrapBatch) { b.Bodies[1].Trap = []byte{1} },
	} {
		b := framedBatch()
		spoil(b)
		if _, err := Encode(b); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzBlockForm(f *testing.F) {
	data, _ := Encode(framedBatch())
	in, _ := Inspect(data)
	f.Add(in.Payload)
	f.Fuzz(func(t *testing.T, payload []byte) {
		b, err := decodeBatch(payload, blockForm.version)
		if err != nil {
			return
		}
		if _, err := Encode(b); err != nil {
			t.Fatalf("%+v was read, but cannot be written: %v", b, err)
		}
	})
}

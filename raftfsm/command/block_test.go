package command

import (
	"reflect"
	"testing"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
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

// A recycled batch leaves nothing in the next one, whatever the sizes and forms of both.
func TestRecycle_DecodesAsIntoNewMemory(t *testing.T) {
	var encoded [][]byte
	var batches []*TrapBatch
	for _, bodies := range []int{5, 2, 0} {
		for _, claims := range []bool{true, false} {
			b := &TrapBatch{Member: futago.MemberA, Spool: ID{1}, First: uint64(1 + bodies)}
			for i := range bodies {
				b.Bodies = append(b.Bodies, Body{Key: futago.Key{byte(bodies), byte(i)}, Kind: futago.KindSyslog})
				b.Copies = append(b.Copies, Copy{Body: uint32(i), At: int64(bodies)})
				if claims {
					b.Block.Claims = append(b.Block.Claims, trapblock.Claim{Stamp: int64(bodies), Framed: bodies > 2})
				}
			}
			if claims && bodies > 2 {
				b.Block.Frame = []byte("frame")
			}
			data, err := EncodeBatch([]byte("an earlier batch"), b)
			if err != nil {
				t.Fatal(err)
			}
			fresh, err := Decode(data)
			if err != nil {
				t.Fatal(err)
			}
			encoded, batches = append(encoded, data), append(batches, fresh.(*TrapBatch))
		}
	}
	for before := range encoded {
		for after := range encoded {
			for _, i := range []int{before, after} {
				got, err := Decode(encoded[i])
				if err != nil || !reflect.DeepEqual(got, batches[i]) {
					t.Fatalf("got %+v, %v; want %+v", got, err, batches[i])
				}
				Recycle(got.(*TrapBatch))
			}
		}
	}
}

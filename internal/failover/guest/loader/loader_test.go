package loader

import (
	"bytes"
	"encoding/binary"
	"maps"
	"testing"

	"github.com/cilium/ebpf/btf"
)

const format = "name: x\nID: 42\nformat:\n" +
	"\tfield:int common_pid;\toffset:0;\tsize:4;\tsigned:1;\n" +
	"\tfield:__data_loc char[] path;\toffset:4;\tsize:4;\tsigned:1;\n" +
	"\tfield:char comm[4];\toffset:8;\tsize:4;\tsigned:1;\n" +
	"\tfield:short code;\toffset:12;\tsize:2;\tsigned:1;\n" +
	"\tfield:__u8 addr[2];\toffset:14;\tsize:2;\tsigned:0;\n" +
	"\tfield:const void * p;\toffset:16;\tsize:8;\tsigned:0;\n"

func TestDescribe(t *testing.T) {
	order := binary.NativeEndian
	raw := append(order.AppendUint32(make([]byte, 4), 3<<16|24), "sh\x00x"...)
	raw = append(order.AppendUint64(append(order.AppendUint16(raw, 0xfffe), 1, 2), 1<<63), "a\n\x00"...)
	e := parseFormat(format)
	if got, want := e.describe("x", sample{pid: 5, raw: raw}), `x (pid 5) path="a\n" comm="sh" code=-2 addr=0102 p=0x8000000000000000`; got != want || e.id != 42 {
		t.Errorf("event %d: got %s, want %s", e.id, got, want)
	}
}

func sampleBTF(tb testing.TB) []byte {
	number := &btf.Int{Name: "int", Size: 4}
	b, err := btf.NewBuilder([]btf.Type{
		&btf.Enum{Name: "e", Size: 8, Values: []btf.EnumValue{{Name: "big", Value: 1 << 40}}},
		&btf.Func{Name: "f", Type: &btf.FuncProto{Return: number, Params: []btf.FuncParam{{Name: "a", Type: number}}}},
		&btf.Struct{Name: "tasks", Size: 8, Members: []btf.Member{{Name: "a", Type: number}, {Name: "b", Type: number, Offset: 32}}},
		&btf.Struct{Name: "task", Size: 24, Members: []btf.Member{
			{Name: "ab", Type: number, BitfieldSize: 3}, {Name: "a", Type: &btf.Array{Index: number, Type: number, Nelems: 4}, Offset: 32}, {Name: "b", Type: number, Offset: 160},
		}},
	}, nil)
	var data []byte
	if err == nil {
		data, err = b.Marshal(nil, nil)
	}
	if err != nil {
		tb.Fatal(err)
	}
	return data
}

func TestStructOffsets(t *testing.T) {
	r := bytes.NewReader(sampleBTF(t))
	if got, err := structOffsets(r, "task", "a", "b"); !maps.Equal(got, map[string]uint32{"a": 4, "b": 20}) {
		t.Error(got, err)
	}
	if got, err := structOffsets(r, "task", "c"); err == nil {
		t.Error("found", got)
	}
}

func FuzzKernelData(f *testing.F) {
	f.Add(format, sampleBTF(f))
	f.Fuzz(func(t *testing.T, format string, data []byte) {
		if parseFormat(format).describe("x", sample{raw: data}) == "" {
			t.Error("no text")
		}
		if offsets, err := structOffsets(bytes.NewReader(data), "task", "a"); err == nil && len(offsets) != 1 {
			t.Error(offsets)
		}
	})
}

package loader

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
)

// taskOffsets returns the byte offsets of the members of task_struct that exits need.
var taskOffsets = sync.OnceValues(func() (map[string]uint32, error) {
	f, err := os.Open("/sys/kernel/btf/vmlinux")
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return structOffsets(f, "task_struct", "comm", "tgid", "exit_code", "group_leader", "real_parent")
})

// structOffsets streams through BTF. Package btf would hold megabytes of it in locked memory.
func structOffsets(r io.ReaderAt, name string, members ...string) (map[string]uint32, error) {
	order := binary.NativeEndian
	var head [24]byte
	if _, err := r.ReadAt(head[:], 0); err != nil || order.Uint16(head[:]) != 0xeb9f {
		return nil, errors.New("not BTF")
	}
	word := func(b []byte, i int) int64 { return int64(order.Uint32(b[4*i:])) }
	names := word(head[:], 1) + word(head[:], 4)
	named := func(offset int64, want string) bool {
		b := make([]byte, len(want)+1)
		_, _ = r.ReadAt(b, names+offset) // a short read does not match
		return string(b) == want+"\x00"
	}
	types := bufio.NewReader(io.NewSectionReader(r, word(head[:], 1)+word(head[:], 2), word(head[:], 3)))
	for t := make([]byte, 12); ; {
		if _, err := io.ReadFull(types, t); err != nil {
			return nil, fmt.Errorf("find struct %s: %w", name, err)
		}
		kind, count := word(t, 1)>>24&0x1f, int(word(t, 1)&0xffff)
		if kind != kindStruct || count < len(members) || !named(word(t, 0), name) {
			_, _ = types.Discard(trailer(kind, count)) // the next read fails too
			continue
		}
		offsets := map[string]uint32{}
		for ; count > 0; count-- {
			if _, err := io.ReadFull(types, t); err != nil {
				return nil, err
			}
			for _, m := range members {
				if named(word(t, 0), m) {
					offsets[m] = uint32(word(t, 2) & 0xffffff / 8)
				}
			}
		}
		if len(offsets) < len(members) {
			return nil, fmt.Errorf("struct %s lacks one of %v", name, members)
		}
		return offsets, nil
	}
}

const kindStruct = 4

// trailer returns the bytes that follow a type's header.
func trailer(kind int64, count int) int {
	switch kind {
	case 1, 14, 17: // int, var, decl_tag
		return 4
	case 3: // array
		return 12
	case kindStruct, 5, 15, 19: // union, datasec, enum64
		return 12 * count
	case 6, 13: // enum, func_proto
		return 8 * count
	}
	return 0
}

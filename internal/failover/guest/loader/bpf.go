package loader

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/link"
	"github.com/cilium/ebpf/ringbuf"

	"github.com/futago/futago/internal/failover/guest"
)

// recordsMap is the ring buffer whose entries become records.
const recordsMap = "records"

func (p *probe) loadBPF(def *guest.BPF) error {
	// CO-RE needs the kernel's types for a moment, which would make the collector run constantly.
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(8 * memoryLimit))
	image, err := def.Decode()
	if err != nil {
		return err
	}
	spec, err := ebpf.LoadCollectionSpecFromReader(bytes.NewReader(image))
	if err != nil {
		return fmt.Errorf("the object is not a valid BPF object: %w", err)
	}
	if m := spec.Maps[recordsMap]; m == nil || m.Type != ebpf.RingBuf || len(spec.Programs) == 0 {
		return errors.New("the BPF object needs a program, and a ring buffer named " + recordsMap)
	}
	if _, err := p.l.tracing(); err != nil {
		return err
	}
	objects, err := ebpf.NewCollection(spec)
	if err != nil {
		return fmt.Errorf("the guest's kernel rejects the BPF object: %w", err)
	}
	p.onUnload(func() error { objects.Close(); return nil })
	records, err := ringbuf.NewReader(objects.Maps[recordsMap])
	if err != nil {
		return err
	}
	p.onUnload(records.Close)
	p.readers.Go(func() {
		for r := new(ringbuf.Record); records.ReadInto(r) == nil; {
			p.report(p.severity, bpfText(r.RawSample))
		}
	})
	for name, s := range spec.Programs {
		l, err := attach(s, objects.Programs[name])
		if err != nil {
			return fmt.Errorf("attach %s: %w", s.SectionName, err)
		}
		p.onUnload(l.Close)
	}
	return nil
}

func attach(spec *ebpf.ProgramSpec, program *ebpf.Program) (link.Link, error) {
	switch kind, target, _ := strings.Cut(spec.SectionName, "/"); kind {
	case "kprobe":
		return link.Kprobe(target, program, nil)
	case "kretprobe":
		return link.Kretprobe(target, program, nil)
	case "tracepoint", "tp":
		group, name, _ := strings.Cut(target, "/")
		return link.Tracepoint(group, name, program, nil)
	case "raw_tracepoint", "raw_tp":
		return link.AttachRawTracepoint(link.RawTracepointOptions{Name: target, Program: program})
	}
	return nil, errors.New("the section must begin with kprobe, kretprobe, tracepoint or raw_tracepoint")
}

// bpfText returns a zero-padded string as text, and anything else in hexadecimal.
func bpfText(sample []byte) string {
	if text := bytes.TrimRight(sample, "\x00\n"); len(text) > 0 && utf8.Valid(text) && !bytes.ContainsFunc(text, unicode.IsControl) {
		return string(text)
	}
	return hex.EncodeToString(sample[:min(len(sample), guest.MaxText/2)])
}

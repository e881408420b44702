// A guest probe as a BPF object: it writes the name of each program that starts.
// Build it without kernel headers: clang -O2 -g -target bpf -c exec.bpf.c

#define SEC(name) __attribute__((section(name), used))

static long (*get_current_comm)(void *buffer, unsigned size) = (void *)16;
static long (*ringbuf_output)(void *ring, void *data, unsigned long size, unsigned long flags) = (void *)130;

// Each entry of this ring buffer becomes a record.
struct {
	int (*type)[27]; // BPF_MAP_TYPE_RINGBUF
	int (*max_entries)[64 * 1024];
} records SEC(".maps");

SEC("raw_tracepoint/sched_process_exec")
int on_exec(void *context)
{
	char name[16] = {};

	get_current_comm(name, sizeof(name));
	ringbuf_output(&records, name, sizeof(name), 0);
	return 0;
}

char _license[] SEC("license") = "Dual MIT/GPL";

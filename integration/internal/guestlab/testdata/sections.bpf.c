// Each section writes its kind when a directory is created. The verifier rejects -DUNSAFE.

#define SEC(name) __attribute__((section(name), used))

static long (*ringbuf_output)(void *ring, void *data, unsigned long size, unsigned long flags) = (void *)130;

struct {
	int (*type)[27];
	int (*max_entries)[4096];
} records SEC(".maps");

#define PROGRAM(kind, target) \
	SEC(#kind "/" target) \
	int on_##kind(void *context) \
	{ \
		char text[] = #kind; \
		return ringbuf_output(&records, text, sizeof(text), 0); \
	}

PROGRAM(kprobe, "do_mkdirat")
PROGRAM(kretprobe, "do_mkdirat")
PROGRAM(tracepoint, "syscalls/sys_enter_mkdirat")

#ifdef UNSAFE
SEC("raw_tracepoint/sched_process_exec")
int unsafe(int **context)
{
	return **context;
}
#endif

char _license[] SEC("license") = "Dual MIT/GPL";

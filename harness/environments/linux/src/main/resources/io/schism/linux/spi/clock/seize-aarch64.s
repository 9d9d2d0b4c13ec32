// "seize PID PROGRAM ARGUMENT...", a whole executable for aarch64 Linux. The steps match seize-x86_64.s.
        .include "seize-header.s"
        .text
        headers 183
main:                                   // the stack holds argc, argv, null, envp
        mov     x8, #173                // getppid
        svc     #0
        mov     x1, x0
        mov     x0, #0x6d61             // PR_SET_PTRACER
        movk    x0, #0x5961, lsl #16
        mov     x2, #0
        mov     x3, #0
        mov     x4, #0
        mov     x8, #167                // prctl
        svc     #0

        ldr     x9, [sp, #16]
        mov     x1, #0
        mov     x11, #10
1:      ldrb    w10, [x9], #1           // parse the decimal PID
        subs    x10, x10, #48
        b.lo    2f
        madd    x1, x1, x11, x10
        b       1b
2:      mov     x0, #0x4206             // PTRACE_SEIZE; x2 and x3 are still zero
        mov     x8, #117                // ptrace
        svc     #0

        ldr     x9, [sp]
        add     x2, sp, #16
        add     x2, x2, x9, lsl #3
        add     x1, sp, #24
        ldr     x0, [x1]
        mov     x8, #221                // execve
        svc     #0
        mov     x0, #127
        mov     x8, #93                 // exit
        svc     #0
end:

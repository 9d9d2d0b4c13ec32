# "seize PID PROGRAM ARGUMENT...", a whole executable for x86-64 Linux. See Seize.java.
#
#   prctl(PR_SET_PTRACER, getppid());       fails without Yama
#   ptrace(PTRACE_SEIZE, PID, 0, 0);        fails for PID 0, or if ptrace is denied
#   execve(PROGRAM, ...);
#   exit(127);
        .include "seize-header.s"
        .text
        headers 62
        .intel_syntax noprefix
main:                                   # the stack holds argc, argv, null, envp
        mov     eax, 110                # getppid
        syscall
        mov     esi, eax
        mov     edi, 0x59616d61         # PR_SET_PTRACER
        xor     edx, edx
        xor     r10d, r10d
        xor     r8d, r8d
        mov     eax, 157                # prctl
        syscall

        mov     rcx, [rsp + 16]
        xor     esi, esi
1:      movzx   eax, byte ptr [rcx]     # parse the decimal PID
        sub     eax, '0'
        jb      2f
        imul    esi, esi, 10
        add     esi, eax
        inc     rcx
        jmp     1b
2:      mov     edi, 0x4206             # PTRACE_SEIZE; rdx and r10 are still zero
        mov     eax, 101                # ptrace
        syscall

        mov     rax, [rsp]
        lea     rdx, [rsp + 8 * rax + 16]
        lea     rsi, [rsp + 24]
        mov     rdi, [rsi]
        mov     eax, 59                 # execve
        syscall
        mov     edi, 127
        mov     eax, 60                 # exit
        syscall
end:

/* The ELF headers of a static, position-independent program that runs from "main" and ends at "end". */
        .macro  headers machine
start:
        .byte   0x7f, 'E', 'L', 'F', 2, 1, 1, 0 /* 64 bits, little endian, version 1 */
        .8byte  0
        .2byte  3, \machine                     /* ET_DYN */
        .4byte  1
        .8byte  main - start, 64, 0             /* entry, program headers, no sections */
        .4byte  0
        .2byte  64, 56, 2, 0, 0, 0              /* two program headers */

        .4byte  1, 5                            /* PT_LOAD: the whole file, readable and executable */
        .8byte  0, 0, 0, end - start, end - start, 0x10000

        .4byte  0x6474e551, 6                   /* PT_GNU_STACK: not executable */
        .8byte  0, 0, 0, 0, 0, 16
        .endm

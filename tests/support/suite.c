/* The main() of a program that holds all tests of a folder. The Makefile renames the main() of test_NAME.c to
 * main_test_NAME(), and links the program under the name of each test. So each file runs in its own process. */
#include <dlfcn.h>
#include <glib.h>

int main(int argc, char **argv)
{
    g_autofree char *path = g_file_read_link("/proc/self/exe", NULL);
    g_autofree char *name = g_path_get_basename(path != NULL ? path : argv[0]);
    g_autofree char *symbol = g_strconcat("main_", name, NULL);
    int (*test)(int, char **) = dlsym(RTLD_DEFAULT, symbol);
    if (test != NULL)
        return test(argc, argv);
    g_printerr("%s is no test. Start this program by one of its names test_NAME.\n", name);
    return 2;
}

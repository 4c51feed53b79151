/* The folder into which a command writes: its name, its lock, and its journal of finished seeds. */
#ifndef CRASHQ_FOLDER_DOOR_H
#define CRASHQ_FOLDER_DOOR_H

#include "commands/folder/result_directory.h"
#include "commands/folder/seed_journal.h"

#endif
